clew_python_test(Runner runner_test.py)
clew_python_test(Nightly nightly_test.py)
clew_python_test(Toolchain toolchain_test.py)
clew_python_test(Survey survey_test.py)
