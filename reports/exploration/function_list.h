// The functions of the servers that a search never entered.
#pragma once

#include <string>
#include <vector>

#include "harness/io/json_fields.h"
#include "harness/records/server_functions.h"
#include "reports/html/markup.h"

namespace clew {

// A function has been entered if it was in any part. Sorts them by file and line.
void merge(FunctionCoverage& all, const FunctionCoverage& part);

void write_function_list(Markup& page, const FunctionCoverage& code);
void fields(JsonFields& json, FunctionCoverage& code);
std::string function_list_lcov(const FunctionCoverage& code);

}  // namespace clew
