add_compile_definitions(CLEW_VERSION="${PROJECT_VERSION}")

foreach(folder batch bugs certify explore minimize)
  add_subdirectory(${folder})
endforeach()
