clew_library(clew_schedule SOURCES exam_rounds.cpp experiment.cpp)
