# The page's script, style and policy, as web/ was built: embedded, so that building clew needs no Node.
clew_embed(page_template reports/html/page_template.h
  page_script=web/dist/report.js page_style=web/dist/report.css page_policy=web/dist/policy.txt)
clew_library(clew_reports PLUGINS
  SOURCES
    ${page_template}
    lanes.cpp
    files/annotations.cpp
    files/json.cpp
    files/junit.cpp
    files/junit_suite.cpp
    files/markdown.cpp
    files/markdown_text.cpp
    files/metrics.cpp
    files/text.cpp
    files/text_brief.cpp
    files/text_findings.cpp
    html/frame.cpp
    html/html.cpp
    html/html_charts.cpp
    html/html_counterexample.cpp
    html/html_coverage.cpp
    html/html_data.cpp
    html/html_disturbances.cpp
    html/html_findings.cpp
    html/html_logs.cpp
    html/html_tables.cpp
    html/html_timeline.cpp
    html/html_trend.cpp
    html/markup.cpp
    html/operations.cpp
    html/packed.cpp
    html/query.cpp
    html/spark.cpp
    html/svg.cpp
    html/svg_counterexample.cpp
    html/svg_narrow.cpp
    html/trend.cpp
    results/causes.cpp
    results/client_lanes.cpp
    results/coverage_text.cpp
    results/digest.cpp
    results/disturbances.cpp
    results/earlier_runs.cpp
    results/fault_shortfall.cpp
    results/findings.cpp
    results/fingerprint.cpp
    results/fixtures.cpp
    results/gates.cpp
    results/headline.cpp
    results/lead.cpp
    results/live.cpp
    results/log_dates.cpp
    results/long_recording.cpp
    results/recording.cpp
    results/remarks.cpp
    results/responses.cpp
    results/results.cpp
    results/story.cpp
    results/suspects.cpp
    results/waivers.cpp
    results/wilson.cpp
    results/reigns.cpp
    html/html_diagrams.cpp
    diagram/diagram.cpp
    diagram/layout.cpp
    diagram/log_lines.cpp
    diagram/messages.cpp
    diagram/moments.cpp
    diagram/scene_svg.cpp
  HOT_SOURCES
    results/latency_histogram.cpp
    results/node_logs.cpp
    results/performance.cpp
    results/recovery.cpp
    wording.cpp
  LATER
    files/batch_files.cpp
    files/spreadsheet.cpp
    files/trace.cpp
    results/batch.cpp
  USES clew_formats clew_net clew_oracles
  PRIVATE nlohmann_json::nlohmann_json ZLIB::ZLIB)
set_target_properties(clew_reports_objects PROPERTIES UNITY_BUILD_BATCH_SIZE 27)  # Its halves share private names.
set_source_files_properties(html/html_timeline.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # Its private names are common words.
add_subdirectory(certification)
add_subdirectory(serve)
add_subdirectory(exploration)
