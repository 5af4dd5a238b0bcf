# Names all missing libraries at once, by their Debian packages. packages.txt lists these for ./clew.
set(headers
  archive.h=libarchive-dev
  boost/process.hpp=libboost-dev
  capstone/capstone.h=libcapstone-dev
  elfutils/libdw.h=libdw-dev
  CLI/CLI.hpp=libcli11-dev
  fuse3/fuse.h=libfuse3-dev
  msgpack.hpp=libmsgpack-cxx-dev
  nghttp2/nghttp2.h=libnghttp2-dev
  pcre2.h=libpcre2-dev
  protozero/pbf_reader.hpp=libprotozero-dev
  simdjson.h=libsimdjson-dev
  libssh/libssh.h=libssh-dev
  openssl/ssl.h=libssl-dev
  toml++/toml.h=libtomlplusplus-dev
  yaml.h=libyaml-dev
  zstd.h=libzstd-dev
  nlohmann/json.hpp=nlohmann-json3-dev
  zlib.h=zlib1g-dev)
if(CLEW_TESTS)
  list(APPEND headers benchmark/benchmark.h=libbenchmark-dev gtest/gtest.h=libgtest-dev)
endif()

set(missing "")
foreach(entry ${headers})
  string(REGEX MATCH "(.+)=(.+)" entry ${entry})
  unset(found)
  find_file(found ${CMAKE_MATCH_1} PATHS ${CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES} NO_CACHE)
  if(NOT found)
    string(APPEND missing " ${CMAKE_MATCH_2}")
  endif()
endforeach()
if(missing)
  message(FATAL_ERROR "Libraries are missing. If they are in another prefix, set CMAKE_PREFIX_PATH. On Debian, run:\n"
    " sudo apt-get install --no-install-recommends${missing}")
endif()
