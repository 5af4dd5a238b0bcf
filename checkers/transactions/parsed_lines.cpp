#include "checkers/transactions/parsed_lines.h"

#include <array>

#include "checkers/transactions/line_cursor.h"

namespace clew::txn {
namespace {

// The last read of a key. The next one usually begins with the same text.
struct KnownList {
  Token key = 0;
  std::string_view text{};
  Id part = none, line = 0;
};
using Lists = std::array<KnownList, 64>;

class LineParser {
 public:
  LineParser(std::string_view text, ParsedLines& out, Lists& lists)
      : out_(out), lists_(lists), in_(text.data()), end_(text.data() + text.size()) {}

  bool all_lines() {
    for (; in_.at() != end_; in_ = LineCursor(in_.at() + 1)) {
      in_.skip_blanks();
      if (in_.peek() == '\n') continue;
      if (out_.closes_array) return false;
      if (out_.lines.empty() && !out_.opens_array) out_.opens_array = in_.take('[');
      if (in_.take("#jepsen.history.Op") && in_.peek() != '{') return false;
      if (in_.take('{') && !event()) return false;
      out_.closes_array = in_.take(']');
      if (in_.peek() != '\n') return false;
    }
    out_.seen = seen_;
    return true;
  }

 private:
  static constexpr unsigned has_index = 1, has_time = 2, has_process = 4, has_type = 8, has_f = 16,
                            has_value = 32, has_node = 64, has_error = 128, has_revision = 256,
                            has_server = 512;

  bool event() {
    json_ = in_.peek() == '"';
    seen_ |= json_ ? ParsedLines::json : ParsedLines::edn;
    members_ = 0;
    is_txn_ = true;
    has_steps_ = false;
    ParsedLines::Line& line = out_.lines.emplace_back();
    while (!in_.take('}'))
      if (!member(line)) return false;
    line.indexed = (members_ & has_index) != 0;
    line.stamped = (members_ & has_time) != 0;
    if ((members_ & has_process) == 0 || (members_ & has_type) == 0) return false;
    if (line.process == nemesis_process) return (members_ & has_f) != 0;
    if (line.kind == Kind::invoke)
      for (Id i = line.first_part; i < line.end_part; ++i)
        if (const Event::Part& part = out_.parts[i];
            !part.write && (part.first != part.end || part.begins_as != none))
          return false;
    return is_txn_ && (has_steps_ || line.kind == Kind::fail || line.kind == Kind::info);
  }

  // Takes the name of a member, unless the event had it already.
  bool take_name(std::string_view name, unsigned bit) {
    if ((members_ & bit) != 0 || !in_.take_word(name)) return false;
    members_ |= bit;
    if (json_) in_.take(':');
    return true;
  }

  bool member(ParsedLines::Line& line) {
    if (in_.peek() != (json_ ? '"' : ':')) return false;
    if (take_name("index", has_index)) return in_.integer(line.index);
    if (take_name("time", has_time)) return in_.integer(line.time);
    if (take_name("type", has_type)) {
      line.kind = in_.take_word("invoke") ? Kind::invoke
                  : in_.take_word("ok")   ? Kind::ok
                  : in_.take_word("fail") ? Kind::fail
                                          : Kind::info;
      return line.kind != Kind::info || in_.take_word("info");
    }
    if (take_name("process", has_process)) {
      if (in_.integer(line.process)) return line.process >= 0;
      line.process = nemesis_process;
      return in_.take_word("nemesis");
    }
    if (take_name("f", has_f)) return (is_txn_ = in_.take_word("txn")) || in_.skip_form();
    if (take_name("value", has_value)) return value(line);
    if (take_name("error", has_error)) return form(line.error);
    std::string_view text;
    if (take_name("node", has_node) ||
        ((members_ & has_node) != 0 && take_name("served_by", has_server))) {
      if (!form(text) || !text.starts_with('"') || text.find('\\') != text.npos) return false;
      line.node = text.substr(1, text.size() - 2);
      return true;
    }
    if (take_name("revision", has_revision)) return in_.skip_form();
    return in_.word(text) && (!json_ || in_.take(':')) && count_unknown(out_, text, json_) &&
           in_.skip_form();
  }

  bool form(std::string_view& text) {
    const char* const start = in_.at();
    if (!in_.skip_form()) return false;
    text = {start, in_.at()};
    text = text.substr(0, text.find_last_not_of(" ,\t\r") + 1);
    return true;
  }

  [[gnu::noinline]] static bool count_unknown(ParsedLines& out, std::string_view name, bool json) {
    for (const std::string_view known : {"key", "value", "index", "time", "process", "type", "f",
                                         "error", "node", "revision", "served_by"})
      if (name == known) return false;
    ++out.unknown_members[(json ? "" : ":") + std::string(name)];
    return true;
  }

  bool value(ParsedLines::Line& line) {
    const LineCursor start = in_;
    const unsigned seen = seen_;
    const std::size_t values = out_.values.size();
    line.first_part = line.end_part = count_of(out_.parts);
    has_steps_ = in_.take('[');
    while (has_steps_ && !in_.take(']')) has_steps_ = step();
    if (has_steps_) {
      line.end_part = count_of(out_.parts);
      return true;
    }
    in_ = start;  // It may be that of the nemesis.
    seen_ = seen;
    lists_.fill({});
    out_.parts.resize(line.first_part);
    out_.values.resize(values);
    return in_.skip_form();
  }

  bool step() {
    if (!in_.take('[')) return false;
    Event::Part part{.write = !in_.take_word("r"), .first = count_of(out_.values)};
    if (part.write) {
      const bool append = in_.take_word("append");
      seen_ |= append ? ParsedLines::append : ParsedLines::overwrite;
      if (!(append || in_.take_word("w")) || !atom(part.key) || !add_value()) return false;
    } else if (!atom(part.key)) {
      return false;
    } else if (in_.take('[')) {
      if (!list(part)) return false;
    } else if (!(json_ ? in_.take("null") : in_.take("nil"))) {
      seen_ |= ParsedLines::scalar_read;
      if (!add_value()) return false;
    }
    part.end = count_of(out_.values);
    out_.parts.push_back(part);
    return in_.take(']');
  }

  bool list(Event::Part& part) {
    seen_ |= ParsedLines::list_read;
    const char* const start = in_.at();
    KnownList& known = lists_[static_cast<std::size_t>(part.key) % lists_.size()];
    // Only the reads of an ok become versions.
    const bool usable = known.part != none && known.key == part.key &&
                        known.line + 1 < out_.lines.size() &&
                        out_.lines[known.line].kind == Kind::ok &&
                        out_.lines[known.line].process != nemesis_process;
    if (usable && in_.take_again(known.text, end_)) part.begins_as = known.part;
    while (in_.peek() != ']')
      if (!add_value()) return false;
    known = {part.key, {start, in_.at()}, count_of(out_.parts), count_of(out_.lines) - 1};
    return in_.take(']');
  }

  bool add_value() {
    Token token = 0;
    if (!atom(token)) return false;
    out_.values.push_back(token);
    return true;
  }

  bool atom(Token& token) {
    if (in_.integer(token)) return token < first_name;
    seen_ |= in_.peek() == ':' ? ParsedLines::keyword : ParsedLines::string;
    token = first_name + count_of(out_.words);
    return in_.word(out_.words.emplace_back());
  }

  ParsedLines& out_;
  Lists& lists_;
  LineCursor in_;
  const char* end_;
  unsigned seen_ = 0, members_ = 0;
  bool json_ = false, is_txn_ = true, has_steps_ = false;
};

// As one function, so that the cursor stays in a register.
[[gnu::flatten]] bool parse_all(std::string_view text, ParsedLines& out) {
  Lists lists{};
  return LineParser(text, out, lists).all_lines();
}

}  // namespace

bool parse_lines(std::string_view text, ParsedLines& out) {
  out.bytes = text.size();
  out.lines.clear();
  out.parts.clear();
  out.values.clear();
  out.words.clear();
  out.unknown_members.clear();
  out.opens_array = out.closes_array = false;
  return text.ends_with('\n') && parse_all(text, out);
}

}  // namespace clew::txn
