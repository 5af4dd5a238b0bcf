# What `clew new` writes.
clew_embed(example_files harness/systems/described/example.h
  example_description=example/system.toml example_store=example/store.py example_client=../examples/client.py)
clew_library(clew_described PLUGINS
  SOURCES
    ${example_files}
    answer.cpp
    client_adapters.cpp
    container_sections.cpp
    described_client.cpp
    described_connection.cpp
    described_images.cpp
    described_isolation.cpp
    described_system.cpp
    described_verb.cpp
    described_version.cpp
    description.cpp
    group_sections.cpp
    known_issue_table.cpp
    led_groups.cpp
    led_system.cpp
    masked_description.cpp
    membered_system.cpp
    node_requests.cpp
    node_sections.cpp
    optional_sections.cpp
    plain_clients.cpp
    plain_programs.cpp
    plain_readiness.cpp
    plain_services.cpp
    plain_start.cpp
    plain_system.cpp
    plain_variables.cpp
    programs.cpp
    redirect.cpp
    rehearsal.cpp
    role_sections.cpp
    start_steps.cpp
    template_text.cpp
    described_tls.cpp
  USES clew_external_client clew_secrets clew_store clew_system_tools)
