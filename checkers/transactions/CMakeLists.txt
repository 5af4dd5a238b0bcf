clew_library(clew_transactions HOT
  SOURCES
    # Inference and search.
    cycles.cpp
    decide.cpp
    facts.cpp
    finding.cpp
    graph.cpp
    key_inference.cpp
    list_inference.cpp
    register_inference.cpp
    version_search.cpp

    bank.cpp
    builder.cpp
    cores.cpp
    describe.cpp
    evidence.cpp
    from_ops.cpp
    initial_state.cpp
    parsed_lines.cpp
    quick_reader.cpp
    transactions.cpp
    txn_verdict.cpp
    window_stream.cpp
  USES clew_checkers clew_io)
# In a large unit the compiler stops inlining, which these need most.
set_source_files_properties(builder.cpp graph.cpp parsed_lines.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
