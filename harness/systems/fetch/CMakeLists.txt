clew_library(clew_system_tools
  SOURCES conda_package.cpp debian_package.cpp fetch_step.cpp fetched.cpp go_module.cpp wheel.cpp
  USES clew_node
  PRIVATE nlohmann_json::nlohmann_json)
clew_embed_texts(clew_system_tools conda_files ${CMAKE_CURRENT_SOURCE_DIR}/*.sh ${CMAKE_CURRENT_SOURCE_DIR}/locks/*)
