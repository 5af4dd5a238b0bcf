clew_library(clew_system_tools
  SOURCES image.cpp image_container.cpp image_source.cpp layer_stream.cpp manifest.cpp unpack.cpp
  USES clew_io
  PRIVATE LibArchive::LibArchive OpenSSL::Crypto)
