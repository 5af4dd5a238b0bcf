#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "harness/value.h"

// What RethinkDB is asked, in ReQL as its protocol has it: a list of the term's number, its
// arguments and its options. Registers are the documents {"id": KEY, "v": TEXT} of one table.
namespace clew::reql {

// What a refused compare-and-set gives as its reason: nobody else's error reads so.
inline constexpr std::string_view refusal = "cas refused";

Value read(const std::string& key, const std::string& read_mode);
// One atomic change of one document each. `held` and `text` are nil where there is none; one of
// them is not. Where nothing is there to be compared the answer is a document that was skipped.
Value write(const std::string& key, const std::string& text);
Value erase(const std::string& key);
Value compare_and_set(const std::string& key, const Value& held, const Value& text);
// These keep a number or an array in "v", not a text.
Value increment(const std::string& key, std::int64_t by);
Value append(const std::string& key, std::int64_t element);

// For who starts a cluster.
Value make_database();
Value make_table(std::int64_t replicas);
Value configure_table(const std::string& write_acks, const std::string& durability);
Value set_primary(const std::string& server);
Value await_replicas(double seconds);
Value table_status();
Value servers();  // A row for each that this one is in touch with.
Value set_heartbeat(double seconds);

}  // namespace clew::reql
