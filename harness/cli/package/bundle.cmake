# Runs at install time: copies the shared libraries of `programs`, except those of glibc, into `bundle_folder`,
# and their copyright notices into `notice_folder`.
cmake_policy(VERSION 3.25)
if(POLICY CMP0207)
  cmake_policy(SET CMP0207 NEW)
endif()
file(GET_RUNTIME_DEPENDENCIES EXECUTABLES ${programs} RESOLVED_DEPENDENCIES_VAR libraries
  PRE_EXCLUDE_REGEXES "^ld-linux" "^lib(c|m|dl|rt|pthread|resolv)\\.so")

foreach(library ${libraries})
  cmake_path(GET library FILENAME name)
  file(REAL_PATH ${library} real)
  file(INSTALL ${real} DESTINATION ${CMAKE_INSTALL_PREFIX}/${bundle_folder} RENAME ${name} TYPE FILE)
endforeach()

cmake_path(SET conda NORMALIZE "${compiler}/../..")
if(EXISTS ${conda}/conda-meta)
  # Its compiler adds its own folder to the search path, and on another machine that could be anybody's.
  foreach(program ${programs})
    cmake_path(GET program FILENAME name)
    file(RPATH_SET FILE $ENV{DESTDIR}${CMAKE_INSTALL_PREFIX}/bin/${name} NEW_RPATH $ORIGIN/../${bundle_folder})
  endforeach()
  file(GLOB records ${conda}/conda-meta/*.json)
  foreach(record ${records})
    file(READ ${record} text)
    string(JSON name GET "${text}" name)
    string(JSON unpacked GET "${text}" extracted_package_dir)
    file(INSTALL ${unpacked}/info/licenses/ DESTINATION ${CMAKE_INSTALL_PREFIX}/${notice_folder}/${name} OPTIONAL)
  endforeach()
  file(INSTALL ${conda}/protozero/usr/share/doc/libprotozero-dev/copyright
    DESTINATION ${CMAKE_INSTALL_PREFIX}/${notice_folder}/protozero OPTIONAL)
  return()
endif()

# Debian packages whose code is compiled or linked into the programs.
set(packages libarchive-dev libboost-dev libc6 libcli11-dev libfuse3-dev libmsgpack-cxx-dev libprotozero-dev
  libpcre2-dev nlohmann-json3-dev)
foreach(library ${libraries})
  cmake_path(GET library FILENAME name)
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
