# The manual: its links, its commands and the README's size.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(suite Links Commands Readme)
  add_test(NAME Docs.${suite} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/docs_test.py ${suite})
  set_tests_properties(Docs.${suite} PROPERTIES TIMEOUT 600 ENVIRONMENT CLEW_BINARY=${PROJECT_BINARY_DIR}/clew)
endforeach()
add_test(NAME Docs.GeneratedPages COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/generated_pages.py)
set_tests_properties(Docs.GeneratedPages PROPERTIES TIMEOUT 600 ENVIRONMENT CLEW_BINARY=${PROJECT_BINARY_DIR}/clew)
