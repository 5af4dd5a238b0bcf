# The reports of `clew explore`.
clew_library(clew_campaign_reports
  SOURCES comparison.cpp exploration.cpp exploration_junit.cpp exploration_merge.cpp exploration_page.cpp
    exploration_json.cpp exploration_markdown.cpp exploration_text.cpp function_list.cpp sweep_report.cpp
  USES clew_reports_all)
