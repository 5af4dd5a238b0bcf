# Install rules of the program, and CPack's archive and .deb.
#   component program  clew, its helper programs, man page, completions, manual and examples
#   component library  clew::checkers; checkers/library has its rules
#   component bundle   the shared libraries that the programs need besides glibc; only packages get it
include(CheckCXXSourceCompiles)
include(GNUInstallDirs)

# Debian's shared libarchive needs libxml2 and ICU, 35 MB that clew does not use: it only has tar, gzip and zstd.
find_library(ARCHIVE_STATIC libarchive.a)
find_library(ZSTD_LIBRARY zstd)
if(ARCHIVE_STATIC AND ZSTD_LIBRARY)
  block()
    set(CMAKE_REQUIRED_INCLUDES ${LibArchive_INCLUDE_DIRS})
    set(CMAKE_REQUIRED_LIBRARIES ${ARCHIVE_STATIC} ZLIB::ZLIB)
    set(CMAKE_REQUIRED_LINK_OPTIONS LINKER:--gc-sections)  # Drops the table of all formats.
    check_cxx_source_compiles([[
      #include <archive.h>
      int main() {
        archive* out = archive_write_new();
        return archive_write_add_filter_gzip(out) + archive_write_set_format_pax_restricted(out) +
               archive_write_set_format_gnutar(out) + archive_read_support_format_tar(archive_read_new());
      }]] ARCHIVE_STATIC_LINKS)
  endblock()
endif()
if(ARCHIVE_STATIC_LINKS)
  set_target_properties(LibArchive::LibArchive PROPERTIES
    IMPORTED_LOCATION ${ARCHIVE_STATIC} INTERFACE_LINK_LIBRARIES "ZLIB::ZLIB;${ZSTD_LIBRARY}"
    INTERFACE_LINK_OPTIONS LINKER:--gc-sections,--copy-dt-needed-entries)  # Dropped formats name what libdw loads.
endif()

# DT_RPATH, unlike DT_RUNPATH, also applies to what the bundled libraries load. The programs in the build
# folder have it already, so packaging links nothing.
set(bundle_folder lib/clew)
set(dynamic_programs clew clew-verify)
if(NOT FUSE3_LIBRARY MATCHES "\\.a$")
  list(APPEND dynamic_programs clew-disk)
endif()
list(TRANSFORM dynamic_programs PREPEND ${PROJECT_BINARY_DIR}/ OUTPUT_VARIABLE dynamic_files)
set_target_properties(${dynamic_programs} PROPERTIES
  INSTALL_RPATH $ORIGIN/../${bundle_folder} BUILD_WITH_INSTALL_RPATH ON INSTALL_RPATH_USE_LINK_PATH ON)
foreach(program ${dynamic_programs})
  target_link_options(${program} PRIVATE LINKER:--disable-new-dtags)
endforeach()

add_custom_target(clew-installable ALL)
add_dependencies(clew-installable clew clew-agent clew-disk clew-verify clew_public)

# Installs what `clew ARGN` prints. Started through PATH, it calls itself clew there, not ./clew.
function(install_output folder name)
  set(file ${PROJECT_BINARY_DIR}/generated/${name})
  add_custom_command(OUTPUT ${file}
    COMMAND ${CMAKE_COMMAND} -E make_directory ${PROJECT_BINARY_DIR}/generated
    COMMAND env PATH=$<TARGET_FILE_DIR:clew> clew ${ARGN} > ${file}
    DEPENDS clew VERBATIM)
  target_sources(clew-installable PRIVATE ${file})
  install(FILES ${file} DESTINATION ${folder} COMPONENT program)
endfunction()

# The programs find each other in one folder.
install(TARGETS clew clew-agent clew-disk clew-verify DESTINATION bin COMPONENT program)
install(PROGRAMS ${PROJECT_BINARY_DIR}/clew-agent-aarch64 ${PROJECT_BINARY_DIR}/clew-agent-x86_64
  DESTINATION bin COMPONENT program OPTIONAL)
install_output(${CMAKE_INSTALL_MANDIR}/man1 clew.1 manual)
install_output(${CMAKE_INSTALL_DATADIR}/bash-completion/completions clew.bash completion bash)
install_output(${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions _clew completion zsh)
install_output(${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d clew.fish completion fish)
install(CODE "
  set(source [[${PROJECT_SOURCE_DIR}]])
  set(manual_folder [[${CMAKE_INSTALL_DOCDIR}]])
  include([[${CMAKE_CURRENT_LIST_DIR}/manual.cmake]])"
  COMPONENT program)
# Only if docs/site/build has rendered it, as ./clew package does: a build needs no MkDocs.
install(DIRECTORY ${PROJECT_SOURCE_DIR}/build/site/ DESTINATION ${CMAKE_INSTALL_DOCDIR}/html COMPONENT program OPTIONAL)

# Not below share/doc, which slim container images leave out.
function(install_examples name folder)
  install(DIRECTORY ${PROJECT_SOURCE_DIR}/${folder}/ DESTINATION ${CMAKE_INSTALL_DATADIR}/clew/examples/${name}
    COMPONENT program PATTERN __pycache__ EXCLUDE)
endfunction()
install_examples(bugs nemesis/bugs)
install_examples(ci reports/examples)
install_examples(clients harness/systems/examples)
install_examples(library checkers/library/example)
install_examples(models checkers/custom/example)
install_examples(schedules nemesis/schedules)
install_examples(systems harness/systems/described/example)
foreach(system cassandra kafka maelstrom mongodb patroni rabbitmq ratis)
  install_examples(systems harness/systems/${system})
endforeach()
install(FILES ${PROJECT_SOURCE_DIR}/harness/systems/examples/clew_client.py
  DESTINATION ${CMAKE_INSTALL_DATADIR}/clew/examples/systems COMPONENT program)

install(CODE "
  set(programs [[${dynamic_files}]])
  set(compiler [[${CMAKE_CXX_COMPILER}]])
  set(bundle_folder [[${bundle_folder}]])
  set(notice_folder [[${CMAKE_INSTALL_DOCDIR}/third-party]])
  include([[${CMAKE_CURRENT_LIST_DIR}/bundle.cmake]])"
  COMPONENT bundle EXCLUDE_FROM_ALL)

# That of the compiler, which may be older than this machine's.
execute_process(COMMAND ${CMAKE_CXX_COMPILER} -E -dM -include features.h -x c++ /dev/null OUTPUT_VARIABLE macros)
string(REGEX MATCH "#define __GLIBC_MINOR__ ([0-9]+)" macros "${macros}")
set(glibc 2.${CMAKE_MATCH_1})
set(CPACK_GENERATOR TGZ DEB)
set(CPACK_INSTALL_CMAKE_PROJECTS
  ${PROJECT_BINARY_DIR} clew program / ${PROJECT_BINARY_DIR} clew library / ${PROJECT_BINARY_DIR} clew bundle /)
set(CPACK_MONOLITHIC_INSTALL ON)
set(CPACK_PACKAGE_FILE_NAME clew-${PROJECT_VERSION}-${CMAKE_SYSTEM_PROCESSOR})
set(CPACK_PACKAGE_DIRECTORY ${PROJECT_BINARY_DIR})
set(CPACK_PACKAGE_CHECKSUM SHA256)
set(CPACK_PACKAGE_CONTACT "The clew project")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "linearizability testing for distributed systems")
set(CPACK_PACKAGE_DESCRIPTION "clew runs a cluster, injects network, process, disk and clock faults,
records what concurrent clients see, and checks that history.")
set(CPACK_STRIP_FILES ON)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_DEPENDS "libc6 (>= ${glibc})")
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "ca-certificates, debian-archive-keyring, openssh-client, python3")
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
  OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
include(CPack)
