# The page's script, style and policy, as web/ was built: embedded, so that building clew needs no Node.
set(page_template ${CMAKE_CURRENT_BINARY_DIR}/page_template.cpp)
set(page_parts web/dist/report.js web/dist/report.css web/dist/policy.txt)
add_custom_command(OUTPUT ${page_template}
  COMMAND ${CMAKE_COMMAND} -DHEADER=reports/html/page_template.h -DOUT=${page_template}
          -DFILES=page_script=report.js,page_style=report.css,page_policy=policy.txt
          -P ${PROJECT_SOURCE_DIR}/harness/embed.cmake
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/web/dist
  DEPENDS ${page_parts} ${PROJECT_SOURCE_DIR}/harness/embed.cmake)

add_library(clew_reports STATIC
  ${page_template}
  files/annotations.cpp
  files/batch_files.cpp
  files/junit_suite.cpp
  files/markdown_text.cpp
  files/spreadsheet.cpp
  files/text.cpp
  files/trace.cpp
  html/html_charts.cpp
  html/html_counterexample.cpp
  html/html_data.cpp
  html/html_disturbances.cpp
  html/html_logs.cpp
  html/html_tables.cpp
  html/html_timeline.cpp
  html/html_trend.cpp
  html/markup.cpp
  html/operations.cpp
  html/packed.cpp
  html/svg.cpp
  html/svg_counterexample.cpp
  lanes.cpp
  results/assemble.cpp
  results/batch.cpp
  results/client_lanes.cpp
  results/disturbances.cpp
  results/earlier_runs.cpp
  results/fingerprint.cpp
  results/fixtures.cpp
  results/gates.cpp
  results/headline.cpp
  results/node_logs.cpp
  results/performance.cpp
  results/recording.cpp
  results/recovery.cpp
  results/remarks.cpp
  results/results.cpp
  results/story.cpp
  results/wilson.cpp
  serve/digest.cpp
  serve/frame.cpp
  serve/live.cpp
  serve/query.cpp
  serve/sha256.cpp
  serve/spark.cpp
  serve/trend.cpp
  wording.cpp
)
target_link_libraries(clew_reports PUBLIC clew_harness clew_checkers_core
                      PRIVATE nlohmann_json::nlohmann_json ZLIB::ZLIB OpenSSL::Crypto)
joined_code(clew_reports)

# What `clew serve` shows of a whole store.
add_library(clew_serve STATIC
  serve/compare_page.cpp
  serve/live_page.cpp
  serve/store_page.cpp
  serve/trend_page.cpp
)
target_link_libraries(clew_serve PUBLIC clew_reports PRIVATE nlohmann_json::nlohmann_json ZLIB::ZLIB)
joined_code(clew_serve)

add_library(clew_reports_plugins OBJECT
  files/json.cpp
  files/junit.cpp
  files/markdown.cpp
  files/metrics.cpp
  html/html.cpp
)
target_link_libraries(clew_reports_plugins PUBLIC clew_reports)
joined_code(clew_reports_plugins)
