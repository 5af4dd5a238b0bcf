clew_python_test(Docs docs_test.py RUNS clew)
