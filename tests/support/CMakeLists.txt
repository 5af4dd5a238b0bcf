clew_library(clew_test_main SOURCES test_main.cpp USES GTest::gtest)
clew_library(clew_test_support
  SOURCES http_server.cpp loopback_cluster.cpp timeline.cpp
  USES clew_base)
clew_library(clew_test_histories
  SOURCES all_orders.cpp any_order.cpp brute_force.cpp endless_load.cpp plain_history.cpp random_history.cpp
    verifier.cpp
  USES clew_models clew_oracles clew_verifier)
clew_library(clew_report_samples
  SOURCES more_samples.cpp sample_results.cpp well_formed.cpp
  USES clew_analysis clew_described clew_models clew_oracles clew_reports_all clew_faults)
clew_library(clew_sshd_farm SOURCES sshd_farm.cpp USES clew_base)
set_source_files_properties(plain_history.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # Private names clash.

add_executable(clew_clock_teller clock_teller.cpp)
target_link_libraries(clew_clock_teller PRIVATE Threads::Threads)
