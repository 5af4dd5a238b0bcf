clew_library(clew_net
  SOURCES
    dial.cpp
    http.cpp
    kernel_random.cpp
    resolve.cpp
    tls_context.cpp
  HOT_SOURCES byte_stream.cpp grpc.cpp wire.cpp
  LATER
    redis_connection.cpp
    relay.cpp
    scram.cpp
  USES clew_io
  PRIVATE OpenSSL::SSL OpenSSL::Crypto nghttp2)
set_source_files_properties(redis_connection.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # Its `Broken` is not that of http.cpp.
