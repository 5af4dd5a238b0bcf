add_library(clew_report_samples STATIC
  ../support/more_samples.cpp
  ../support/sample_results.cpp
  ../support/well_formed.cpp
)
target_link_libraries(clew_report_samples PUBLIC clew_analysis clew_described clew_models clew_oracles clew_reports_all clew_faults)

clew_test(clew_reports_tests UNIT
  SOURCES
    results/assemble_test.cpp results/batch_test.cpp files/ci_files_test.cpp results/diagnosis_test.cpp results/disturbances_test.cpp results/findings_test.cpp files/files_test.cpp results/fingerprint_test.cpp results/headline_test.cpp lanes_test.cpp results/node_logs_test.cpp html/operations_test.cpp results/recovery_test.cpp results/remarks_test.cpp results/results_test.cpp
    files/text_test.cpp results/waivers_test.cpp
  LIBS clew_report_samples clew_serve clew_reports clew_workloads_all)

# Writes every report of every sample, to be looked at.
add_executable(clew_sample_reports write_samples.cpp)
target_link_libraries(clew_sample_reports PRIVATE clew_report_samples)

# report.html in a browser, and the page's script as its sources make it.
add_executable(clew_write_pages web/write_pages.cpp)
target_link_libraries(clew_write_pages PRIVATE clew_report_samples)
foreach(part built page)
  add_test(NAME ReportPage.${part}
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/web/run ${part} ${CMAKE_CURRENT_BINARY_DIR}/web
            $<TARGET_FILE:clew_write_pages>)
  set_tests_properties(ReportPage.${part} PROPERTIES
    SKIP_RETURN_CODE 77 TIMEOUT 900 LABELS whole RESOURCE_LOCK report-page)
endforeach()
set_tests_properties(ReportPage.page PROPERTIES RUN_SERIAL TRUE)  # It looks at how fast it is.
add_test(NAME ServePage.serve
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/web/run serve ${CMAKE_CURRENT_BINARY_DIR}/web
          $<TARGET_FILE:clew_sample_reports> $<TARGET_FILE:clew>)
set_tests_properties(ServePage.serve PROPERTIES
  SKIP_RETURN_CODE 77 TIMEOUT 900 LABELS whole RESOURCE_LOCK report-page)
