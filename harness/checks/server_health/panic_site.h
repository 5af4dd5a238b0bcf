#pragma once

#include <string>
#include <string_view>

// A runtime error has the same words wherever it happens. The lines around it say where.
namespace clew {

// Of the line before a Rust panic's message: its source file. Otherwise empty.
std::string site_before_panic(std::string_view line);

// Of a line in a stack trace of Go, Java or a sanitizer: its function, unless that belongs to the
// runtime. Otherwise empty.
std::string site_in_frame(std::string_view line);

// Whether the line has only the alarm, in capitals, so that the next one must say what is wrong.
bool is_banner(std::string_view line, std::string_view alarm);

bool reports_segfault(std::string_view line);

}  // namespace clew
