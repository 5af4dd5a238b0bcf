# Runs at install time: copies the shared libraries of `programs`, except those of glibc, into `bundle_folder`,
# and their copyright notices into `notice_folder`.
cmake_policy(VERSION 3.25)
file(GET_RUNTIME_DEPENDENCIES EXECUTABLES ${programs} RESOLVED_DEPENDENCIES_VAR libraries
  PRE_EXCLUDE_REGEXES "^ld-linux" "^lib(c|m|dl|rt|pthread|resolv)\\.so")

# Debian packages whose code is compiled or linked into the programs.
set(packages libarchive-dev libboost-dev libc6 libcli11-dev libfuse3-dev libmsgpack-cxx-dev libprotozero-dev
  nlohmann-json3-dev)
foreach(library ${libraries})
  cmake_path(GET library FILENAME name)
  file(REAL_PATH ${library} real)
  file(INSTALL ${real} DESTINATION ${CMAKE_INSTALL_PREFIX}/${bundle_folder} RENAME ${name} TYPE FILE)
  execute_process(COMMAND dpkg-query --search */${name} OUTPUT_VARIABLE owner ERROR_QUIET)
  string(REGEX MATCH "^[^:]+" owner "${owner}")
  if(NOT owner)
    message(WARNING "No copyright notice for ${library}: it belongs to no Debian package")
  endif()
  list(APPEND packages ${owner})
endforeach()

foreach(package ${packages})
  if(EXISTS /usr/share/doc/${package}/copyright)
    file(REAL_PATH /usr/share/doc/${package}/copyright notice)
    file(INSTALL ${notice} DESTINATION ${CMAKE_INSTALL_PREFIX}/${notice_folder} RENAME ${package} TYPE FILE)
  else()
    message(WARNING "No copyright notice for ${package} in /usr/share/doc")
  endif()
endforeach()
