clew_library(clew_util HOT
  SOURCES
    cgroup_memory.cpp
    check.cpp
    excerpt.cpp
    heap.cpp
    huge_pages.cpp
    memory_guard.cpp
    nearest.cpp
    priority.cpp
    program_name.cpp
    text.cpp
  USES Threads::Threads)
