# What `clew doctor my.toml` tries on a cluster.
clew_library(clew_doctor
  SOURCES
    admin_tables.cpp checkup.cpp doctor.cpp group_table.cpp leader_guess.cpp leader_table.cpp log_table.cpp missing_tables.cpp
    jvm_flags.cpp members_table.cpp operation_tables.cpp outages.cpp progress.cpp response_fields.cpp silence.cpp start_tables.cpp
    workload_trials.cpp
  USES clew_described clew_workloads)
