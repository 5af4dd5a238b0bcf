clew_test(clew_library_tests UNIT SOURCES library_test.cpp LIBS clew::checkers)

# The program reads what the library writes, and lists the same models.
clew_test(clew_library_cli_tests SOURCES library_cli_test.cpp LIBS clew::checkers)
target_compile_definitions(clew_library_cli_tests PRIVATE CLEW_PROGRAM="$<TARGET_FILE:clew>")
add_dependencies(clew_library_cli_tests clew)

# Never built here: it gives clang-tidy a compile command for the example.
add_library(clew_example_lint OBJECT EXCLUDE_FROM_ALL ${PROJECT_SOURCE_DIR}/checkers/library/example/map_test.cpp)
target_link_libraries(clew_example_lint PRIVATE clew::checkers GTest::gtest)
