#include "reports/files/spreadsheet.h"

namespace clew {
namespace {

void add_field(std::string& line, const std::string& text) {
  if (!line.empty()) line += ',';
  if (text.find_first_of(",;\t\"\r\n") == std::string::npos) {
    line += text;
    return;
  }
  line += '"';
  for (const char c : text) line += c == '"' ? std::string("\"\"") : std::string(1, c);
  line += '"';
}

bool is_plain_number(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  const std::size_t point = text.find('.');
  return !text.empty() && point != 0 && point == text.rfind('.') &&
         text.find_first_not_of("0123456789.") == std::string_view::npos;
}

// A spreadsheet would run such text as a formula; behind an apostrophe it stays text.
void add_text(std::string& line, const std::string& text) {
  const std::size_t first = text.find_first_not_of(' ');
  const bool formula = first != std::string::npos &&
                       std::string_view("=+-@\t\r\n").find(text[first]) != std::string_view::npos;
  add_field(line, formula && !is_plain_number(text) ? "'" + text : text);
}

}  // namespace

void write_operations_csv(const EventStream& paired,
                          const std::function<void(std::string_view)>& sink) {
  sink("index,process,node,f,key,asked,outcome,answer,error,invoked_ns,ended_ns,took_ns\r\n");
  paired([&](const Op& op, const Op* end) {
    if (op.process == nemesis_process || op.kind != Kind::invoke) return;
    const auto json = [](const Value& value) { return value.is_nil() ? "" : to_json(value); };
    std::string line = std::to_string(op.index);
    add_field(line, std::to_string(op.process));
    add_text(line, op.node);
    add_text(line, op.f);
    add_text(line, op.key);
    add_field(line, json(op.value));
    add_field(line, std::string(to_string(end == nullptr ? Kind::info : end->kind)));
    add_field(line, end == nullptr ? "" : json(end->value));
    add_text(line, end == nullptr ? "" : end->error);
    add_field(line, std::to_string(op.time.count()));
    add_field(line, end == nullptr ? "" : std::to_string(end->time.count()));
    add_field(line, end == nullptr ? "" : std::to_string((end->time - op.time).count()));
    sink(line += "\r\n");
  });
}

}  // namespace clew
