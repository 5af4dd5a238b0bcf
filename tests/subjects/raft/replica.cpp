#include "tests/subjects/raft/replica.h"

#include <utility>

namespace raft {
namespace {

constexpr Time ask_again_after = std::chrono::milliseconds(300);
constexpr Time give_up_after = std::chrono::seconds(5);
constexpr std::size_t most_digests = 10'000;
constexpr std::size_t cut_value_size = 512;

}  // namespace

Replica::Replica(const Settings& settings, Log log, std::uint64_t session, Time now)
    : settings_(settings),
      consensus_(settings, std::move(log), now),
      applied_(consensus_.log().snapshot().index),
      recovered_(consensus_.log().last()),
      session_(session),
      next_ticket_(session) {
  store_.restore(consensus_.log().snapshot().state);
  digests_.push_back(store_.digest());
}

std::optional<std::uint64_t> Replica::digest_after(Index index) const {
  if (index > applied_ || applied_ - index >= digests_.size()) return std::nullopt;
  return digests_[digests_.size() - 1 - static_cast<std::size_t>(applied_ - index)];
}

void Replica::request(std::uint64_t client, const Request& request, Time now) {
  Waiting waiting{.client = client, .request = request, .since = now, .asked = now};
  const bool reads = request.kind == Request::Kind::read;
  if (request.kind == Request::Kind::stale_read || (reads && reads_alone()))
    return answer_read(waiting);
  if (request.old && (settings_.errs(Bug::compares_too_early) ||
                      (!consensus_.leads() && settings_.errs(Bug::followers_compare_alone)))) {
    if (!store_.holds(request.key, *request.old)) return answer(client, Answer::Kind::differs);
    waiting.request.old.reset();
  }
  const std::uint64_t ticket = next_ticket_++;
  const auto it = waiting_.emplace(ticket, waiting).first;
  if (ask(ticket, it->second, now)) return;
  answer(client, Answer::Kind::refused);
  waiting_.erase(it);
}

bool Replica::reads_alone() const {
  if (settings_.errs(Bug::no_read_index)) return true;
  return consensus_.leads()
             ? applied_ >= consensus_.settled() && settings_.errs(Bug::no_leader_check)
             : settings_.errs(Bug::followers_read_alone);
}

bool Replica::ask(std::uint64_t ticket, const Waiting& waiting, Time now) {
  const Request& request = waiting.request;
  if (request.kind == Request::Kind::read) return consensus_.read(ticket, now);
  Command command{.session = session_,
                  .ticket = ticket,
                  .settled = waiting_.begin()->first,
                  .key = request.key,
                  .value = request.value,
                  .old = request.old};
  if (settings_.has(Bug::no_compare)) command.old.reset();
  return consensus_.propose(command.encode());
}

// Messages get lost, and leaders change. The log may so get a command twice, the store does not.
void Replica::tick(Time now) {
  consensus_.tick(now);
  for (auto it = waiting_.begin(); it != waiting_.end();) {
    Waiting& waiting = it->second;
    const bool refuses = settings_.errs(
        Bug::fails_pending_writes, !consensus_.leads() && now >= waiting.since + ask_again_after);
    if (refuses || now >= waiting.since + give_up_after) {
      answer(waiting.client, refuses ? Answer::Kind::refused : Answer::Kind::unknown);
      it = waiting_.erase(it);
      continue;
    }
    if (now >= waiting.asked + ask_again_after && !waiting.point) {
      waiting.asked = now;
      ask(it->first, waiting, now);
    }
    ++it;
  }
}

Work Replica::take() {
  Effects effects = consensus_.take();
  if (effects.restore) {
    store_.restore(effects.restore->state, settings_.errs(Bug::snapshot_keeps_deleted));
    applied_ = effects.restore->index;
    digests_ = {store_.digest()};
  }
  for (const Effects::Committed& each : effects.committed) apply(each.index, each.entry);
  for (const Effects::ReadPoint& each : effects.reads)
    if (const auto it = waiting_.find(each.ticket); it != waiting_.end())
      it->second.point =
          settings_.errs(Bug::reads_before_apply, each.index > applied_) ? 0 : each.index;
  answer_reads();
  return {.records = std::move(effects.records),
          .sync = effects.sync,
          .messages = std::move(effects.messages),
          .answers = std::exchange(answers_, {})};
}

// Nothing for an entry that does not change the store.
std::optional<Command> Replica::command_at(Index index, const Entry& entry) const {
  if (entry.command.empty()) return std::nullopt;
  if (settings_.has(Bug::no_state_for_new_members) &&
      !consensus_.log().members_at(index).contains(settings_.self))
    return std::nullopt;
  Command command = Command::decode(entry.command);
  if (index > recovered_) return command;
  if (command.value.empty() && settings_.errs(Bug::restart_loses_deletes)) return std::nullopt;
  if (command.value.size() > cut_value_size && settings_.errs(Bug::restart_cuts_values))
    command.value.resize(cut_value_size);
  return command;
}

void Replica::apply(Index index, const Entry& entry) {
  applied_ = index;
  if (std::optional<Command> found = command_at(index, entry)) {
    Command& command = *found;
    const bool differs = command.old && !store_.holds(command.key, *command.old);
    if (!consensus_.leads() && settings_.errs(Bug::followers_do_not_compare, differs))
      command.old.reset();
    if (settings_.has(Bug::applies_twice)) command.session = index;
    const Store::Outcome outcome = store_.apply(command);
    // Without an outcome of its own a repeated command leaves its client without one, too.
    if (const auto it = waiting_.find(command.ticket); it != waiting_.end()) {
      using Outcome = Store::Outcome;
      answer(it->second.client, outcome == Outcome::written   ? Answer::Kind::done
                                : outcome == Outcome::differs ? Answer::Kind::differs
                                                              : Answer::Kind::unknown);
      waiting_.erase(it);
    }
  }
  digests_.push_back(store_.digest());
  if (digests_.size() > most_digests) digests_.pop_front();
  if (index < consensus_.log().snapshot().index + settings_.snapshot_every) return;
  // A snapshot would hide what these builds do to the entries that it replaces.
  if (settings_.has(Bug::restart_loses_deletes) || settings_.has(Bug::restart_cuts_values)) return;
  const bool ahead = settings_.errs(Bug::snapshot_ahead_of_state, consensus_.commit() > index);
  consensus_.compact(ahead ? consensus_.commit() : index,
                     store_.save(!settings_.errs(Bug::snapshot_without_sessions)));
}

void Replica::answer_reads() {
  std::erase_if(waiting_, [this](const auto& each) {
    const Waiting& waiting = each.second;
    if (!waiting.point || *waiting.point > applied_) return false;
    answer_read(waiting);
    return true;
  });
}

void Replica::answer_read(const Waiting& waiting) {
  const std::string* value = store_.find(waiting.request.key);
  answers_.push_back({.client = waiting.client,
                      .kind = value == nullptr ? Answer::Kind::absent : Answer::Kind::done,
                      .value = value == nullptr ? "" : *value});
}

}  // namespace raft
