#pragma once

#include <string>

#include "checkers/transactions/decide.h"

namespace clew::txn {

// The decision for a certificate, as members of a JSON object. docs/reference/transactions.md has
// the format.
std::string evidence_json(const TxnHistory& history, const std::string& level,
                          const Decision& decision);

}  // namespace clew::txn
