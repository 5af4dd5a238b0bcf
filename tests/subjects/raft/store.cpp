#include "tests/subjects/raft/store.h"

#include "tests/subjects/raft/codec.h"

namespace raft {
namespace {

std::uint64_t fnv1a(std::string_view bytes, std::uint64_t hash = 0xcbf29ce484222325) {
  for (const char each : bytes) {
    hash ^= static_cast<unsigned char>(each);
    hash *= 0x100000001b3;
  }
  return hash;
}

std::uint64_t digest_of(const std::string& key, const std::string& value) {
  return fnv1a(value, fnv1a(key) + key.size());
}

}  // namespace

std::string Command::encode() const {
  Writer out;
  out << session << ticket << settled << key << value << std::uint64_t{old.has_value()};
  if (old) out << *old;
  return out.take();
}

Command Command::decode(std::string_view bytes) {
  Reader in(bytes);
  Command command;
  command.session = in.number();
  command.ticket = in.number();
  command.settled = in.number();
  command.key = in.text();
  command.value = in.text();
  if (in.number() != 0) command.old = in.text();
  in.expect_end();
  return command;
}

Store::Outcome Store::apply(const Command& command) {
  Session& session = sessions_[command.session];
  if (command.ticket < session.settled || !session.applied.insert(command.ticket).second)
    return Outcome::repeated;
  if (command.settled > session.settled) {
    session.settled = command.settled;
    session.applied.erase(session.applied.begin(), session.applied.lower_bound(command.settled));
  }
  if (command.old && !holds(command.key, *command.old)) return Outcome::differs;
  put(command.key, command.value);
  return Outcome::written;
}

void Store::put(const std::string& key, const std::string& value) {
  const auto [it, fresh] = values_.try_emplace(key);
  if (!fresh) digest_ -= digest_of(key, it->second);
  if (value.empty()) {
    values_.erase(it);
    return;
  }
  it->second = value;
  digest_ += digest_of(key, value);
}

const std::string* Store::find(const std::string& key) const {
  const auto it = values_.find(key);
  return it == values_.end() ? nullptr : &it->second;
}

bool Store::holds(const std::string& key, const std::string& value) const {
  const std::string* held = find(key);
  return held == nullptr ? value.empty() : *held == value;
}

void Store::drop_values() {
  values_.clear();
  digest_ = 0;
}

std::string Store::save(bool with_sessions) const {
  Writer out;
  out << values_.size();
  for (const auto& [key, value] : values_) out << key << value;
  out << (with_sessions ? sessions_.size() : 0);
  if (!with_sessions) return out.take();
  for (const auto& [id, session] : sessions_) {
    out << id << session.settled << session.applied.size();
    for (const std::uint64_t ticket : session.applied) out << ticket;
  }
  return out.take();
}

void Store::restore(std::string_view state, bool keeps_other_keys) {
  if (!keeps_other_keys) drop_values();
  sessions_.clear();
  if (state.empty()) return;  // Of a log that begins at its first entry.
  Reader in(state);
  for (std::uint64_t left = in.number(); left > 0; --left) {
    const std::string key = in.text();
    put(key, in.text());
  }
  for (std::uint64_t left = in.number(); left > 0; --left) {
    Session& session = sessions_[in.number()];
    session.settled = in.number();
    for (std::uint64_t tickets = in.number(); tickets > 0; --tickets)
      session.applied.insert(in.number());
  }
  in.expect_end();
}

std::uint64_t Store::hash() const { return fnv1a(save()); }

}  // namespace raft
