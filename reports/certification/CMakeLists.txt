# The dossier of `clew certify`.
clew_embed(dossier_style reports/certification/dossier_style.h dossier_style=dossier.css
  narrow_style=narrow.css screen_style=screen.css sweep_style=sweep.css)
clew_library(clew_campaign_reports
  SOURCES ${dossier_style} dossier.cpp dossier_page.cpp
  USES clew_reports_all)
