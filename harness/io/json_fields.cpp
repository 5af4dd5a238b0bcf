#include "harness/io/json_fields.h"

#include "harness/util/excerpt.h"
#include "harness/util/text.h"

namespace clew {

bool JsonFields::is_null(const char* name, bool is_unset) {
  if (is_reading()) return !has(name) || read_->find(name)->is_nil();
  if (is_unset) at(name, [&] { out_ += "null"; });
  return is_unset;
}

JsonFields& JsonFields::digits(const char* name, std::uint64_t& member) {
  return at(name, [&] {
    std::string text = std::to_string(member);
    map(text);
    if (!is_reading()) return;
    const char* end = text.data() + text.size();
    const auto read = std::from_chars(text.data(), end, member);
    need(read.ec == std::errc{} && read.ptr == end, "a number in a string");
  });
}

JsonFields& JsonFields::members(const char* name, Pairs& pairs) {
  return group(name, [&] {
    if (is_reading())
      for (const Value::Member& member : read_->as_object()) pairs.emplace_back(member.first, "");
    for (auto& pair : pairs) at(pair.first, [&] { map(pair.second); });
  });
}

JsonFields& JsonFields::schema(std::string_view name) {
  std::string found(is_reading() ? "missing" : name);
  optional("schema", found);
  if (found != name)
    throw UsageError("its schema is " + excerpt(found, 80) + ", but this clew reads " +
                     std::string(name) + "; use the clew that wrote the file");
  return *this;
}

void JsonFields::map(bool& it) {
  if (!is_reading()) return write(it);
  need(read_->is_bool(), "true or false");
  it = read_->as_bool();
}

void JsonFields::map(double& it) {
  if (!is_reading()) return write(it);
  need(read_->is_real() || read_->is_int(), "a number");
  it = read_->as_real();
}

void JsonFields::map(Nanos& it) {
  if (!is_reading()) return write(it == Nanos::max() ? Value() : Value(std::int64_t{it.count()}));
  need(read_->is_nil() || read_->is_int(), "integer nanoseconds or null");
  it = read_->is_nil() ? Nanos::max() : Nanos(read_->as_int());
}

void JsonFields::map(std::string& it) {
  if (!is_reading()) return append_json_string(out_, it);
  need(read_->is_text(), "a text");
  it = read_->as_text();
}

void JsonFields::map(std::filesystem::path& it) {
  std::string text = it;
  map(text);
  if (is_reading()) it = text;
}

void JsonFields::map(std::pair<std::string, std::string>& it) {
  std::vector<std::string> both{it.first, it.second};
  map(both);
  if (!is_reading()) return;
  need(both.size() == 2, "a pair of texts");
  it = {both[0], both[1]};
}

void JsonFields::map(Value& it) {
  if (!is_reading()) return write(it);
  it = *read_;
}

std::size_t JsonFields::index_in(const std::vector<std::string_view>& codes) const {
  const auto found =
      read_->is_text() ? std::find(codes.begin(), codes.end(), read_->as_text()) : codes.end();
  if (found == codes.end()) need(false, "one of " + join({codes.begin(), codes.end()}, ", "));
  return static_cast<std::size_t>(found - codes.begin());
}

const Value* JsonFields::find(std::string_view name) const {
  const Value* member = read_->find(name);
  if (member == nullptr && missing_ == Missing::is_error)
    throw UsageError(path(name) + " is missing");
  return member;
}

std::string JsonFields::integer_text() const {
  return read_->is_int() || read_->is_large() ? to_json(*read_) : "";
}

std::string JsonFields::path(std::string_view member) const {
  std::string text;
  for (const Step& step : path_)
    text += step.name.data() == nullptr ? "[" + std::to_string(step.index) + "]"
                                        : "." + excerpt(step.name);
  if (!member.empty()) text.append(".").append(member);
  return text.empty() ? "the document" : "'" + text.substr(text.starts_with('.') ? 1 : 0) + "'";
}

void JsonFields::need(bool fits, std::string_view wanted) const {
  if (!fits) throw UsageError(path() + " is not " + std::string(wanted));
}

// Names that differ only in bytes that are no UTF-8 would become one name.
std::string JsonFields::distinct(const std::string& name, std::vector<std::string>& repaired) {
  std::string text = parse_json(to_json(Value(name))).as_text();
  if (text.find("\uFFFD") == std::string::npos) return text;
  while (std::ranges::count(repaired, text) > 0) text += '\'';
  return repaired.emplace_back(text);
}

void JsonFields::write(const Value& value) {
  if (value.is_list()) {
    open('[');
    for (const Value& item : value.as_list()) begin_item(), write(item);
    close(']');
  } else if (value.is_object()) {
    open('{');
    for (const auto& [name, item] : value.as_object()) begin_member(name), write(item);
    close('}');
  } else {
    append_json(out_, value);
  }
}

void JsonFields::open(char bracket) {
  out_ += bracket;
  ++depth_;
  is_empty_ = true;
}

void JsonFields::close(char bracket) {
  --depth_;
  if (!std::exchange(is_empty_, false)) new_line();
  out_ += bracket;
}

void JsonFields::new_line() {
  if (is_indented_) out_.append(1, '\n').append(depth_, ' ');
}

void JsonFields::begin_item() {
  if (!std::exchange(is_empty_, false)) out_ += ',';
  new_line();
}

void JsonFields::begin_member(std::string_view name) {
  begin_item();
  append_json_string(out_, name);
  out_ += is_indented_ ? ": " : ":";
}

}  // namespace clew
