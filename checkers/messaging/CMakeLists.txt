clew_library(clew_messaging HOT
  SOURCES anomalies.cpp log.cpp log_cycles.cpp log_history.cpp log_losses.cpp log_order.cpp log_steps.cpp
    packed_requests.cpp request.cpp total_queue.cpp value_numbers.cpp
  USES clew_checkers clew_io)
