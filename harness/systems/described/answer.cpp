#include "harness/systems/described/answer.h"

#include <algorithm>
#include <charconv>
#include <sstream>

#include "harness/error.h"
#include "harness/io/base64.h"
#include "harness/secrets/excerpt.h"
#include "harness/secrets/redact.h"
#include "harness/util/text.h"

namespace clew {
namespace {

constexpr std::size_t longest_told = 200;
constexpr std::size_t longest_redacted = 16384;

std::optional<Value> json_of(const std::string& text) try {
  return parse_json(text);
} catch (const UsageError&) { return std::nullopt; }

// What clew wrote reads as the value that it is, be it that the store keeps only texts. Nothing is
// how such a store tells that there is no value. Others are observations that the checker must see.
Value value_in_text(const std::string& text) {
  const std::optional<Value> value = text.empty() ? Value() : json_of(text);
  return value && (text.empty() || to_json(*value) == text) ? *value : Value(text);
}

// A part of a JSON pointer: "~1" stands for '/', "~0" for '~'.
std::string plain_part(std::string_view part) {
  std::string out;
  for (std::size_t i = 0; i < part.size(); ++i) {
    const bool escaped = part[i] == '~' && i + 1 < part.size();
    out += !escaped ? part[i] : part[i + 1] == '1' ? '/' : '~';
    if (escaped) ++i;
  }
  return out;
}

const Value* child_of(const Value& parent, const std::string& name) {
  if (!parent.is_list()) return parent.find(name);
  std::size_t index = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), index);
  const bool whole = error == std::errc{} && end == name.data() + name.size();
  return whole && index < parent.as_list().size() ? &parent.as_list()[index] : nullptr;
}

// A list in a list and so on, as Redis nests it.
Value value_of_reply(const RedisReply& reply) {
  switch (reply.kind) {
    case RedisReply::Kind::nil: return {};
    case RedisReply::Kind::number: return Value(reply.number());
    case RedisReply::Kind::list: {
      Value::List items;
      for (const RedisReply& each : reply.items) items.push_back(value_of_reply(each));
      return Value(std::move(items));
    }
    default: return Value(reply.text);
  }
}

bool status_matches(const AnswerRule& rule, int status) {
  if (rule.status != 0) return rule.status == status;
  const bool redis = status == 0;
  if (redis || status / 100 == 2 || rule.reach == AnswerRule::Reach::any) return true;
  const bool about_caller =
      status == 401 || status == 403 || status == 407 || status == 408 || status == 429;
  return rule.reach == AnswerRule::Reach::client_errors && status / 100 == 4 && !about_caller;
}

std::optional<std::int64_t> number_of(std::optional<Value> found) {
  if (found && found->is_text()) found = value_in_text(found->as_text());
  return found && found->is_int() ? std::optional(found->as_int()) : std::nullopt;
}

std::optional<Value> decoded(std::optional<Value> found, bool base64) {
  if (!found || !found->is_text()) return found;
  if (!base64) return value_in_text(found->as_text());
  const std::optional<std::string> bytes = base64_decode(found->as_text());
  return bytes ? std::optional(value_in_text(*bytes)) : std::nullopt;
}

// The only group of the match, or the list of its groups. Without a group, all of it.
std::optional<Value> captured(const Regex& regex, std::string_view line) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  const auto groups = regex.groups(line);
  if (!groups) return std::nullopt;
  if (groups->empty()) return Value(std::string(*regex.search(line)));
  Value::List values;
  for (const std::string_view group : *groups) {
    const Value text{std::string(group)}, parsed = value_in_text(text.as_text());
    values.push_back(parsed.is_int() || parsed.is_bool() ? parsed : text);
  }
  return values.size() == 1 ? values.front() : Value(values);
}

std::optional<Value> item_of(const Value& entry, const DescribedVerb& verb,
                             const std::string& prefix) {
  const ItemPlaces& places = *verb.items;
  const std::optional<Value> written = value_at(entry, places.key_at);
  if (!written || !written->is_text()) return std::nullopt;
  const std::optional<std::string> key =
      places.key_base64 ? base64_decode(written->as_text()) : written->as_text();
  // An item without a value is an observation that the checker must see.
  std::optional<Value> value =
      decoded(value_at(entry, verb.value_at.text).value_or(Value()), verb.value_base64);
  if (!key || !value) return std::nullopt;
  Value::List item{key->starts_with(prefix) ? key->substr(prefix.size()) : *key, std::move(*value)};
  if (!places.modified_at.empty())
    if (const auto modified = number_of(value_at(entry, places.modified_at)))
      item.emplace_back(*modified);
  return Value(std::move(item));
}

}  // namespace

StoreAnswer::StoreAnswer(const RedisReply& reply)
    : is_error_(reply.is(RedisReply::Kind::error)), body_(reply.text), parsed_(true) {
  if (!is_error_) json_ = value_of_reply(reply);
}

StoreAnswer StoreAnswer::output(std::string text) {
  StoreAnswer answer(0, std::move(text));
  if (answer.json()) return answer;
  Value::List words;
  std::istringstream in(answer.body_);
  for (std::string word; in >> word;) words.push_back(value_in_text(word));
  answer.json_ = Value(std::move(words));
  return answer;
}

StoreAnswer StoreAnswer::refusal(std::string why) {
  StoreAnswer answer(0, std::move(why));
  answer.is_error_ = answer.parsed_ = true;
  return answer;
}

StoreAnswer StoreAnswer::entry(Value value) {
  StoreAnswer answer(0, "");
  answer.json_ = std::move(value);
  answer.parsed_ = true;
  return answer;
}

bool StoreAnswer::is_trouble() const {
  return status_ >= 500 || (is_error_ && body_.starts_with("LOADING"));
}

const std::optional<Value>& StoreAnswer::json() const {
  if (!parsed_) json_ = json_of(body_);
  parsed_ = true;
  return json_;
}

std::optional<Value> value_at(const Value& whole, std::string_view pointer,
                              const std::string& key) {
  const Value* place = &whole;
  while (!pointer.empty() && place != nullptr) {
    pointer.remove_prefix(1);
    const std::size_t end = std::min(pointer.find('/'), pointer.size());
    const std::string_view part = pointer.substr(0, end);
    place = child_of(*place, part == "{key}" && !key.empty() ? key : plain_part(part));
    pointer.remove_prefix(end);
  }
  return place == nullptr ? std::nullopt : std::optional(*place);
}

bool StoreAnswer::can_search(const ResponsePlace& place) const {
  return place.regex ? !place.regex->has_given_up() : json().has_value();
}

std::optional<Value> StoreAnswer::list_at(const ResponsePlace& place) const {
  if (!can_search(place)) return std::nullopt;
  if (!place.regex) return value_at(*json(), place.text, key_);
  Value::List entries;
  for (const std::string& line : split_by(body_, "\n"))
    if (auto entry = captured(*place.regex, line)) entries.push_back(*std::move(entry));
  return can_search(place) ? std::optional(Value(std::move(entries))) : std::nullopt;
}

std::optional<Value> StoreAnswer::at(const ResponsePlace& place) const {
  std::optional<Value> found = list_at(place);
  if (!place.regex || !found) return found;
  return found->as_list().empty() ? std::nullopt : std::optional(found->as_list().front());
}

std::optional<std::int64_t> StoreAnswer::number(const ResponsePlace& place) const {
  return number_of(at(place));
}

bool StoreAnswer::fits(const AnswerRule& rule) const {
  if (is_error_) return !rule.words.empty() && body_.starts_with(rule.words);
  if (!rule.words.empty()) return json() == Value(rule.words);
  if (!status_matches(rule, status_)) return false;
  if (body_.find(rule.text) == std::string::npos) return false;
  if (rule.at.empty() && !rule.is && !rule.something) return true;
  const std::optional<Value> there = at(rule.at);
  if (!can_search(rule.at)) return false;  // Nobody knows what it lacks.
  if (rule.missing || !there) return rule.missing && !there;
  if (rule.something && there->is_nil()) return false;
  return !rule.is || *there == *rule.is;
}

bool StoreAnswer::fits(const std::vector<AnswerRule>& rules) const {
  return match(rules) != nullptr;
}

const AnswerRule* StoreAnswer::match(const std::vector<AnswerRule>& rules) const {
  const auto found =
      std::ranges::find_if(rules, [this](const AnswerRule& rule) { return fits(rule); });
  return found == rules.end() ? nullptr : &*found;
}

bool StoreAnswer::lacks_only_status(const std::vector<AnswerRule>& rules) const {
  return std::any_of(rules.begin(), rules.end(), [this](AnswerRule rule) {
    // Any error body lacks the fields of a result: that is no reason to suggest a status.
    const bool plausible = rule.names_error() || status_ == 404 || status_ == 409 || status_ == 412;
    rule.reach = AnswerRule::Reach::any;
    return rule.status == 0 && plausible && fits(rule);
  });
}

std::optional<Value> StoreAnswer::value(const DescribedVerb& verb) const {
  std::optional<Value> found = at(verb.value_at);
  // It is no JSON, but plain text. A server that ends each value with a newline also ends none so.
  if (!found && verb.value_at.empty()) found = Value(body_ == "\n" || body_ == "\r\n" ? "" : body_);
  if (verb.keeps_empty_text && found == Value("")) return found;
  return decoded(std::move(found), verb.value_base64);
}

std::optional<Value> StoreAnswer::items(const DescribedVerb& verb,
                                        const std::string& prefix) const {
  const Value entries = list_at(verb.items->each_at).value_or(Value());
  if (!can_search(verb.items->each_at)) return std::nullopt;
  if (entries.is_nil()) return Value(Value::List{});  // Many servers omit an empty list.
  if (!entries.is_list()) return std::nullopt;
  Value::List items;
  for (const Value& entry : entries.as_list()) {
    std::optional<Value> item = item_of(entry, verb, prefix);
    if (!item) return std::nullopt;
    items.push_back(std::move(*item));
  }
  return Value(std::move(items));
}

std::string StoreAnswer::raw() const {
  if (status_ != 0)
    return "HTTP " + std::to_string(status_) + (body_.empty() ? "" : ": " + masked_excerpt(body_));
  if (is_error_) return "(error) " + masked_excerpt(body_);
  return json() == Value() ? "nil" : masked_excerpt(to_json(*json()));
}

std::string StoreAnswer::text() const {
  // Redacted before it is cut, or the start of a secret would stay.
  const auto excerpt = [this] {
    return redacted(std::string_view(body_).substr(0, longest_redacted)).substr(0, longest_told);
  };
  if (status_ == 0) return is_error_ ? excerpt() : to_text(redacted_value(*json()));
  std::string text = "HTTP " + std::to_string(status_);
  if (!body_.empty()) text += ": " + excerpt();
  while (!text.empty() && (text.back() == '\n' || text.back() == '\r')) text.pop_back();
  return text;
}

}  // namespace clew
