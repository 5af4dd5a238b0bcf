# One run as a library call: the command line and the tests make the same.
add_library(clew_run STATIC live_judge.cpp manual_recovery.cpp phases.cpp read_retries.cpp run.cpp state_watch.cpp)
target_link_libraries(clew_run PUBLIC clew_nemesis_core clew_checkers_core clew_harness PRIVATE clew_secrets)
joined_code(clew_run)
