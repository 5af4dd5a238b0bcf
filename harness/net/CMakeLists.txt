clew_library(clew_net HOT
  SOURCES
    byte_stream.cpp
    dial.cpp
    grpc.cpp
    http.cpp
    wire.cpp
    resolve.cpp
    tls_context.cpp
  LATER
    http_server.cpp
    redis_connection.cpp
    relay.cpp
    scram.cpp
  USES clew_io
  PRIVATE OpenSSL::SSL OpenSSL::Crypto nghttp2)
set_source_files_properties(redis_connection.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # Its `Broken` is not that of http.cpp.
