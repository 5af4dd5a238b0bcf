# clew with one plug-in of each kind, as a release had it.
set(archive ${PROJECT_SOURCE_DIR}/tests/data/released/plugins.tar.gz)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${archive})
file(ARCHIVE_EXTRACT INPUT ${archive} DESTINATION ${CMAKE_CURRENT_BINARY_DIR})
file(GLOB released ${CMAKE_CURRENT_BINARY_DIR}/released/*.cpp)

clew_program(clew-released SOURCES ${released} old_declarations.cpp USES clew_main clew_plugins)
target_include_directories(clew-released SYSTEM PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
# In a batch, one file's headers would make up for those that another no longer gets.
set_target_properties(clew-released PROPERTIES UNITY_BUILD OFF)

clew_python_test(ReleasedPlugins released_plugins_test.py RUNS clew clew-released)
clew_script_test(ReleasedPlugins.declarations stable_declarations.py ${PROJECT_BINARY_DIR} ${CMAKE_CXX_COMPILER})
