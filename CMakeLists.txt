cmake_minimum_required(VERSION 3.25)
project(clew VERSION 0.1.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
option(CLEW_TESTS "Build the tests and benchmarks" ON)
option(CLEW_FUZZ "Build the libFuzzer targets of tests/fuzz; needs clang++" OFF)
set(CLEW_SANITIZE "" CACHE STRING "address,undefined or thread")

# Most of clew waits for servers, and is built to be there soon: -Og takes a fifth less than -O1, but its warnings
# of what may be uninitialised are wrong. What judges histories asks for more.
if(NOT CLEW_SANITIZE)
  set(CMAKE_CXX_FLAGS_RELEASE "-Og -Wno-maybe-uninitialized -DNDEBUG")
endif()
function(fast_code target)
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-O2>)
  set_target_properties(${target} PROPERTIES STANDARD_HEADERS clew_standard_headers_fast)
endfunction()

# Several files in one go take a third less. What a file keeps to itself then needs a name that no other
# uses; the other presets build file by file, and find missing includes.
function(joined_code target)
  if(CMAKE_BUILD_TYPE STREQUAL "Release")
    set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 9)
  endif()
endfunction()

find_program(CCACHE ccache)
if(CCACHE)  # It keeps nothing that used precompiled headers unless it is told to.
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_SLOPPINESS=pch_defines,time_macros ${CCACHE})
endif()

add_compile_options(-Wall -Wextra -Wpedantic -Wconversion -Wsign-conversion -Wshadow
                    -Wnon-virtual-dtor)
if(NOT CLEW_SANITIZE)
  add_compile_options(-Werror)  # What g++ sees in instrumented code is often not there.
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # g++ 12 sees overlaps in "text" + std::string (PR 105329), and sizes that cannot be (PR 105651).
  add_compile_options(-Wno-restrict -Wno-stringop-overflow -Wno-stringop-overread -Wno-array-bounds)
  add_compile_options("SHELL:--param ggc-min-heapsize=262144")  # No garbage collection below 256 MB.
endif()
if(CLEW_SANITIZE)
  add_compile_options(-fsanitize=${CLEW_SANITIZE} -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${CLEW_SANITIZE})
endif()

if(CLEW_FUZZ)  # Everything that a fuzzer runs tells it where it was.
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()

find_package(Threads REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
find_package(Boost 1.74 REQUIRED)
find_package(simdjson 3.0 REQUIRED)
find_package(ZLIB REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(LibArchive REQUIRED)
include_directories(${PROJECT_SOURCE_DIR})

# The standard headers, compiled once: they take half of the time of a light file. The preset "tidy" does
# without, and so finds who forgot to include what it uses.
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/standard_headers.cpp CONTENT "")
foreach(headers clew_standard_headers clew_standard_headers_fast)  # One for each level of optimisation.
  add_library(${headers} OBJECT ${CMAKE_BINARY_DIR}/standard_headers.cpp)
  target_precompile_headers(${headers} PRIVATE
    <algorithm> <array> <atomic> <chrono> <condition_variable> <cstdint> <cstdio> <filesystem> <fstream>
    <functional> <map> <memory> <mutex> <optional> <set> <span> <sstream> <stdexcept> <stop_token> <string>
    <string_view> <thread> <tuple> <unordered_map> <utility> <variant> <vector>)
endforeach()
fast_code(clew_standard_headers_fast)

# Plug-ins register themselves from OBJECT libraries: a static one would drop them.
add_subdirectory(harness)
add_subdirectory(checkers)
add_subdirectory(nemesis)
add_subdirectory(workloads)
add_subdirectory(reports)
add_subdirectory(harness/run)
add_subdirectory(harness/cli)

if(CLEW_FUZZ)
  add_subdirectory(tests/fuzz)
endif()
if(CLEW_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()

function(reuse_standard_headers folder)
  get_property(targets DIRECTORY ${folder} PROPERTY BUILDSYSTEM_TARGETS)
  foreach(target ${targets})
    get_target_property(type ${target} TYPE)
    get_target_property(own ${target} OWN_STANDARD_HEADERS)  # Its macros change what they say.
    get_target_property(headers ${target} STANDARD_HEADERS)
    if(NOT headers)
      set(headers clew_standard_headers)
    endif()
    if(NOT type MATCHES "UTILITY|INTERFACE" AND NOT own AND NOT target MATCHES "^clew_standard_headers")
      target_precompile_headers(${target} REUSE_FROM ${headers})
    endif()
  endforeach()
  get_property(folders DIRECTORY ${folder} PROPERTY SUBDIRECTORIES)
  foreach(inner ${folders})
    reuse_standard_headers(${inner})
  endforeach()
endfunction()
reuse_standard_headers(${PROJECT_SOURCE_DIR})
