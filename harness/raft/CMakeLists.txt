# Decodes the messages of Raft libraries from the lab's traffic.
clew_library(clew_raft_traffic
  SOURCES etcd_decoder.cpp hashicorp_decoder.cpp raft_traffic.cpp
  USES clew_lab)
target_compile_definitions(clew_raft_traffic PRIVATE MSGPACK_NO_BOOST)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")  # It does not see that the `new` of a msgpack::zone is malloc().
  target_compile_options(clew_raft_traffic PRIVATE -Wno-mismatched-new-delete)
endif()
