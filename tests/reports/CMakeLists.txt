clew_test(clew_reports_tests
  UNIT
    lanes_test.cpp files/ci_files_test.cpp files/files_test.cpp files/text_test.cpp html/operations_test.cpp
    results/assemble_test.cpp results/batch_test.cpp results/diagnosis_test.cpp results/disturbances_test.cpp
    results/findings_test.cpp results/fingerprint_test.cpp results/headline_test.cpp results/node_logs_test.cpp
    results/recovery_test.cpp results/remarks_test.cpp results/results_test.cpp results/waivers_test.cpp
    results/identity_test.cpp results/services_test.cpp
    results/group_summaries_test.cpp
    results/fault_shortfall_test.cpp results/claims_test.cpp
  LIBS clew_report_samples clew_campaign_reports clew_workloads_all)

# Writes every report of every sample, to be looked at.
add_executable(clew_sample_reports write_samples.cpp)
target_link_libraries(clew_sample_reports PRIVATE clew_report_samples)

# report.html in a browser, and the page's script as its sources make it.
add_executable(clew_write_pages web/write_pages.cpp)
target_link_libraries(clew_write_pages PRIVATE clew_report_samples)
set(work ${CMAKE_CURRENT_BINARY_DIR}/web)
clew_script_test(ReportPage.built web/run built ${work} none)
clew_script_test(ReportPage.page web/run page ${work} $<TARGET_FILE:clew_write_pages> RUNS clew_write_pages)
clew_script_test(ServePage.serve web/run serve ${work} $<TARGET_FILE:clew_sample_reports> $<TARGET_FILE:clew>
  RUNS clew clew_sample_reports)
add_executable(clew_write_batches web/write_batches.cpp)
target_link_libraries(clew_write_batches PRIVATE clew_report_samples clew_campaign_reports)
clew_script_test(ServePage.batches web/run batches ${work} $<TARGET_FILE:clew_write_batches> $<TARGET_FILE:clew>
  RUNS clew clew_write_batches)
