# The reports of `clew explore`.
clew_library(clew_campaign_reports
  SOURCES exploration.cpp exploration_files.cpp exploration_merge.cpp exploration_page.cpp
    exploration_reader.cpp function_list.cpp sweep_report.cpp
  USES clew_reports_all)
