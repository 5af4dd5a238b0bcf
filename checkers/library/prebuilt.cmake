# Installed as CMakeLists.txt beside clew-config.cmake, so that FetchContent can use the archive and compile nothing.
cmake_minimum_required(VERSION 3.25)
set(clew_DIR ${CMAKE_CURRENT_LIST_DIR})
find_package(clew CONFIG REQUIRED GLOBAL NO_DEFAULT_PATH)
