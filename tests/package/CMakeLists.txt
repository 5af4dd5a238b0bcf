add_test(NAME Package.InstalledProgramRunsFromItsPrefix
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/install-test ${CMAKE_COMMAND} ${PROJECT_BINARY_DIR} ${CLEW_SANITIZE})
set_tests_properties(Package.InstalledProgramRunsFromItsPrefix PROPERTIES
  TIMEOUT 600 LABELS whole ENVIRONMENT CXX=${CMAKE_CXX_COMPILER})
