# Keeps credentials out of everything that a run records or prints.
clew_library(clew_secrets
  SOURCES credentials.cpp masker.cpp redact.cpp references.cpp toml_values.cpp unescaped_text.cpp
  USES clew_net clew_store tomlplusplus)
