# These two models are here, not in models/: the default workload uses them.
clew_model_source(counter counter Counter)
clew_model_source(append_list append_list AppendList)
clew_library(clew_deciders HOT
  SOURCES
    ${append_list}
    ${counter}
    ../explain/counter_excerpt.cpp
    ../likely/counter_object.cpp
    count_order.cpp
    list_order.cpp
  LATER
    ../conditions/deliveries.cpp
    ../conditions/last_pieces.cpp
    ../likely/queue_object.cpp
    ../likely/text_object.cpp
    queue_order.cpp
    text_fault.cpp
    text_order.cpp
    text_parts.cpp
    text_pieces.cpp
    two_state.cpp
    version_order.cpp
  USES clew_checkers)
