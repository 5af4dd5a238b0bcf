add_library(clew_workloads_core STATIC fit.cpp register_load.cpp)
target_link_libraries(clew_workloads_core PUBLIC clew_checkers_core)
joined_code(clew_workloads_core)

# By itself: the first test of most people needs no other.
add_library(clew_register_workload OBJECT register.cpp)
target_link_libraries(clew_register_workload PUBLIC clew_workloads_core)

add_library(clew_workloads OBJECT
  append.cpp
  bank.cpp
  config.cpp
  counter.cpp
  discovery.cpp
  election.cpp
  lock.cpp
  queue.cpp
  set.cpp
  watch.cpp
  write_skew.cpp
)
target_link_libraries(clew_workloads PUBLIC clew_workloads_core clew_checkers
  INTERFACE clew_register_workload $<TARGET_OBJECTS:clew_register_workload>)
joined_code(clew_workloads)
