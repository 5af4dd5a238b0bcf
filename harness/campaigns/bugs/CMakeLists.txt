clew_library(clew_bugs SOURCES collection.cpp published_bug.cpp USES clew_cli_all)

clew_embed_texts(clew_bugs bug_files ${PROJECT_SOURCE_DIR}/nemesis/bugs/*.toml)
clew_embed_texts(clew_bugs description_files ${PROJECT_SOURCE_DIR}/harness/systems/described/example/pysyncobj*)
