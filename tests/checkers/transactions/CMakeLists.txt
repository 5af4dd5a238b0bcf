clew_library(clew_txn_fuzzing HOT
  SOURCES all_commit_orders.cpp certified.cpp simulated_database.cpp small_histories.cpp txn_fuzz.cpp
  USES clew_transactions clew_formats_all clew_verify_transactions)

clew_test(clew_transactions_tests UNIT
  SOURCES
    anomalies_test.cpp
    bank_test.cpp
    cores_test.cpp
    forged_certificates_test.cpp
    initial_state_test.cpp
    published_test.cpp
    quick_reader_test.cpp
    random_histories_test.cpp
  LIBS clew_txn_fuzzing)
set_target_properties(clew_transactions_tests PROPERTIES UNITY_BUILD ${CLEW_UNITY})

# Not in ctest: .ci/nightly runs it.
add_executable(clew_txn_fuzz txn_fuzz_main.cpp)
target_link_libraries(clew_txn_fuzz PRIVATE clew_txn_fuzzing)
