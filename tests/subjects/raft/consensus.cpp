#include "tests/subjects/raft/consensus.h"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

namespace raft {

Consensus::Consensus(const Settings& settings, Log log, Time now)
    : settings_(settings),
      random_(settings.seed),
      now_(now),
      log_(std::move(log)),
      commit_(log_.snapshot().index),
      taken_(commit_),
      heard_(now) {
  if (log_.members().empty()) log_.redo(Snapshot{.members = settings.members});
  if (!settings.members.empty() && log_.snapshot().members != settings.members &&
      settings.errs(Bug::restarts_with_first_members)) {
    Snapshot rebuilt = log_.snapshot();
    rebuilt.members = settings.members;
    log_.redo(rebuilt);
  }
  wait_for_leader();
}

void Consensus::tick(Time now) {
  now_ = now;
  if (!leads()) {
    if (now_ >= patience_ && is_member()) campaign(true);
    return;
  }
  if (!is_member() && log_.changed() <= commit_) return follow(term());
  const bool alone = of_majority(&Peer::heard, now_) + 2 * settings_.election < now_;
  if (deposed_ || (alone && !settings_.errs(Bug::leads_without_majority) &&
                   !settings_.errs(Bug::no_leader_check)))
    return follow(term());
  if (now_ >= sent_ + settings_.heartbeat) has_news_ = true;
}

void Consensus::receive(const Message& message, Time now) {
  now_ = now;
  using Kind = Message::Kind;
  // Who hears a leader helps nobody to depose it, but for its successor.
  if (message.kind == Kind::ask_vote && hears_a_leader() && !message.yes) return;
  if (message.term > term()) follow(message.term);
  if (message.term < term()) {  // Tells a leader or candidate of the past that it is one.
    if (message.kind == Kind::append || message.kind == Kind::snapshot)
      send(message.from, {.kind = Kind::appended});
    if (message.kind == Kind::ask_vote) send(message.from, {.kind = Kind::vote});
    return;
  }
  switch (message.kind) {
    case Kind::ask_vote: return on_ask_vote(message);
    case Kind::vote: return on_vote(message);
    case Kind::append: return on_append(message);
    case Kind::snapshot: return on_snapshot(message);
    case Kind::appended: return on_appended(message);
    case Kind::propose: return leads() ? append({.command = message.data}) : void();
    case Kind::ask_read: return on_ask_read(message.from, message.ticket);
    case Kind::read: effects_.reads.push_back({message.ticket, message.index}); return;
    case Kind::lead: return is_member() ? campaign(false, true) : void();
  }
}

Effects Consensus::take() {
  if (leads() && has_news_) send_news();
  for (; taken_ < std::min(commit_, log_.last()); ++taken_)
    effects_.committed.push_back({taken_ + 1, log_.entry(taken_ + 1)});
  const bool only_votes =
      std::all_of(effects_.records.begin(), effects_.records.end(),
                  [](const Record& each) { return std::holds_alternative<Vote>(each); });
  effects_.sync = !effects_.records.empty() && !settings_.errs(Bug::answers_before_sync) &&
                  !(only_votes && settings_.errs(Bug::votes_unsynced)) &&
                  !(!only_votes && !leads() && settings_.errs(Bug::no_follower_fsync));
  return std::exchange(effects_, {});
}

// ---- Elections

void Consensus::follow(Term term) {
  if (term > this->term()) record(Vote{.term = term});
  if (leads() && settings_.errs(Bug::leads_on_in_new_terms)) return;
  deposed_ = leads() && settings_.errs(Bug::steps_down_later, !deposed_) && !deposed_;
  if (deposed_) return;
  role_ = Role::follower;
  leader_ = 0;
  wait_for_leader();
}

void Consensus::wait_for_leader() {
  std::uniform_int_distribution<Time::rep> spread(0, settings_.election.count());
  patience_ = now_ + settings_.election + Time(spread(random_));
}

bool Consensus::hears_a_leader() const { return leads() || now_ < heard_ + settings_.election; }

void Consensus::campaign(bool trial, bool sent) {
  if (settings_.self != 1 && settings_.errs(Bug::no_failover)) return wait_for_leader();
  role_ = Role::candidate;
  leader_ = 0;
  trial_ = trial;
  if (!trial) record(Vote{.term = term() + 1, .candidate = settings_.self});
  if (!settings_.errs(Bug::keeps_old_votes, votes_.size() > 1)) votes_.clear();
  votes_.insert(settings_.self);
  wait_for_leader();
  for (const auto& [id, where] : log_.members())
    if (id != settings_.self)
      send(id, {.kind = Message::Kind::ask_vote,
                .yes = sent,
                .trial = trial,
                .index = log_.last(),
                .log_term = log_.last_term()});
  count_votes();
}

void Consensus::count_votes() {
  const Members& members = log_.members();
  const auto votes = std::count_if(members.begin(), members.end(), [this](const auto& each) {
    return votes_.contains(each.first);
  });
  if (2 * static_cast<std::size_t>(votes) > members.size() || settings_.errs(Bug::no_vote_count))
    trial_ ? campaign(false) : lead();
}

void Consensus::on_ask_vote(const Message& message) {
  const bool knows_all =
      std::tuple(message.log_term, message.index) >= std::tuple(log_.last_term(), log_.last()) ||
      settings_.errs(Bug::votes_for_stale_logs) ||
      (message.yes && settings_.errs(Bug::successors_need_no_log));
  const NodeId candidate = log_.vote().candidate;
  const bool free = message.trial || candidate == 0 || candidate == message.from ||
                    settings_.errs(Bug::votes_twice);
  const bool yes = knows_all && free;
  if (yes && !message.trial) {
    record(Vote{.term = term(), .candidate = message.from});
    wait_for_leader();
  }
  send(message.from, {.kind = Message::Kind::vote, .yes = yes, .trial = message.trial});
}

void Consensus::on_vote(const Message& message) {
  if (role_ != Role::candidate || message.trial != trial_ || !message.yes) return;
  votes_.insert(message.from);
  count_votes();
}

void Consensus::lead() {
  role_ = Role::leader;
  leader_ = settings_.self;
  reads_.clear();
  peers_.clear();
  handed_over_ = false;
  meet(log_.members());
  // What of earlier terms is committed shows only when an entry of its own is: reads wait for it.
  if (!settings_.has(Bug::commits_old_terms) && !settings_.has(Bug::reads_before_first_commit))
    append({});
  settled_ =
      settings_.errs(Bug::reads_before_first_commit, commit_ < log_.last()) ? 0 : log_.last();
}

// ---- The log

void Consensus::record(Record record) {
  log_.redo(record);
  if (std::holds_alternative<Vote>(record) && settings_.errs(Bug::forgets_votes)) return;
  effects_.records.push_back(std::move(record));
}

bool Consensus::propose(const std::string& command) {
  if (leads()) {
    append({.command = command});
  } else if (leader_ != 0) {
    send(leader_, {.kind = Message::Kind::propose, .data = command});
  }
  return leader_ != 0;
}

void Consensus::append(Entry entry) {
  entry.term = term();
  if (log_.last() == 0) entry.members = log_.members();  // Who joins later learns them so.
  record(Append{log_.last() + 1, std::move(entry)});
  has_news_ = true;
  advance_commit();  // Alone it is a majority.
}

void Consensus::send_news() {
  has_news_ = false;
  sent_ = std::max(now_, sent_ + Time(1));
  for (auto& [id, peer] : peers_) send_append(id, peer);
}

void Consensus::send_append(NodeId to, Peer& peer) {
  if (peer.next <= log_.snapshot().index) {
    if (settings_.errs(Bug::no_snapshot_transfer) || settings_.errs(Bug::no_catch_up)) return;
    const Snapshot& snapshot = log_.snapshot();
    send(to, {.kind = Message::Kind::snapshot,
              .index = snapshot.index,
              .log_term = snapshot.term,
              .sent = sent_,
              .data = snapshot.state,
              .members = snapshot.members});
    peer.next = snapshot.index + 1;
    return;
  }
  Message message{.kind = Message::Kind::append,
                  .index = peer.next - 1,
                  .log_term = log_.term(peer.next - 1),
                  .commit = commit_,
                  .sent = sent_};
  // The next message goes on behind these, as if they had arrived. If not, a refusal will tell.
  for (; peer.next <= log_.last() && message.entries.size() < settings_.batch; ++peer.next)
    message.entries.push_back(log_.entry(peer.next));
  send(to, std::move(message));
}

void Consensus::on_append(const Message& message) {
  role_ = Role::follower;
  leader_ = message.from;
  heard_ = now_;
  wait_for_leader();

  Message answer{.kind = Message::Kind::appended, .sent = message.sent};
  // What a snapshot covers was committed, and so it fits.
  const bool fits =
      message.index < log_.snapshot().index ||
      (message.index <= log_.last() &&
       (log_.term(message.index) == message.log_term || settings_.errs(Bug::appends_anywhere)));
  const Index unchecked = std::min(message.commit, log_.last());
  const Index checked = fits ? message.index + message.entries.size() : 0;
  if (settings_.errs(Bug::commits_unchecked_log, unchecked > std::max(commit_, checked)))
    commit_ = std::max(commit_, unchecked);
  if (!fits) {  // Goes back a whole term at once.
    answer.index = std::min(message.index - 1, log_.last());
    const Term wrong = log_.term(message.index);
    while (wrong != 0 && answer.index > commit_ && log_.term(answer.index) == wrong) --answer.index;
    return send(message.from, std::move(answer));
  }

  Index index = message.index;
  for (const Entry& entry : message.entries) {
    ++index;
    const bool known = index <= log_.snapshot().index || log_.term(index) == entry.term ||
                       (index <= log_.last() && settings_.errs(Bug::no_truncation));
    if (!known ||
        settings_.errs(Bug::cuts_what_fits, message.index + message.entries.size() < log_.last()))
      record(Append{index, entry});
  }
  // No further: behind `index` there may still be what an earlier leader left.
  commit_ = std::max(commit_, std::min(message.commit, index));
  answer.yes = true;
  answer.index = index;
  send(message.from, std::move(answer));
}

void Consensus::on_snapshot(const Message& message) {
  role_ = Role::follower;
  leader_ = message.from;
  heard_ = now_;
  wait_for_leader();
  if (message.index > commit_) {
    const Snapshot snapshot{message.index, message.log_term, message.data, message.members};
    record(snapshot);
    commit_ = taken_ = snapshot.index;
    const bool has_joined = settings_.members.empty();
    if (!settings_.errs(Bug::snapshot_without_state) &&
        !(has_joined && settings_.errs(Bug::no_state_for_new_members)))
      effects_.restore = snapshot;
  }
  send(
      message.from,
      {.kind = Message::Kind::appended, .yes = true, .index = message.index, .sent = message.sent});
}

void Consensus::on_appended(const Message& message) {
  if (!leads()) return;
  Peer& peer = peers_[message.from];
  peer.heard = now_;
  peer.confirmed = settings_.errs(Bug::late_answers_confirm,
                                  !reads_.empty() && message.sent <= reads_.back().asked &&
                                      reads_.back().asked < sent_)
                       ? sent_
                       : std::max(peer.confirmed, message.sent);
  if (settings_.errs(Bug::sent_is_received, !message.yes || message.index < peer.next - 1))
    peer.has = peer.next - 1;
  if (message.yes) {
    peer.has = std::max(peer.has, message.index);
    peer.next = std::max(peer.next, peer.has + 1);
    if (peer.next <= log_.last()) send_append(message.from, peer);  // What no message had room for.
  } else if (!settings_.errs(Bug::never_steps_back) && !settings_.errs(Bug::no_catch_up)) {
    peer.next = message.index + 1;
    send_append(message.from, peer);
  }
  advance_commit();
  answer_reads();
}

// Entries of earlier terms are committed by one of this term that follows them, never by count: a
// later leader may still replace them (figure 8 of the paper).
void Consensus::advance_commit() {
  Index index = settings_.errs(Bug::commits_alone, commit_ < log_.last())
                    ? log_.last()
                    : of_majority(&Peer::has, log_.last());
  if (settings_.has(Bug::needs_all_nodes))
    for (const auto& [id, where] : log_.members()) index = std::min(index, reached(id));
  if (settings_.has(Bug::needs_one_follower) && !peers_.empty())
    index = std::min(index, peers_.rbegin()->second.has);
  if (index <= commit_) return;
  if (log_.term(index) != term() && !settings_.errs(Bug::commits_old_terms)) return;
  commit_ = index;
  has_news_ = true;
}

void Consensus::compact(Index index, std::string state) {
  record(Snapshot{index, log_.term(index), std::move(state), log_.members_at(index)});
}

// ---- Members

// Two majorities always share a node while only one member comes or goes at a time. So the change
// before must be committed; and only once an entry of its own is does a leader know of all changes.
bool Consensus::change(const Members& members) {
  const bool may =
      log_.changed() <= commit_ || settings_.errs(Bug::changes_members_twice_at_once, leads());
  const bool knows =
      settled_ <= commit_ || settings_.errs(Bug::changes_members_too_early, leads() && may);
  if (!leads() || !may || !knows) return false;
  meet(members);
  append({.members = members});
  return true;
}

// Who has left is still told, so that it learns of it; nobody counts it.
void Consensus::meet(const Members& members) {
  for (const auto& [id, where] : members)
    if (id != settings_.self) peers_.try_emplace(id, Peer{.next = log_.last() + 1, .heard = now_});
}

Index Consensus::reached(NodeId member) const {
  const auto peer = peers_.find(member);
  return member == settings_.self ? log_.last() : peer == peers_.end() ? 0 : peer->second.has;
}

bool Consensus::hand_over(NodeId successor) {
  if (!leads()) return false;
  handed_over_ = true;
  send_news();  // All that the successor needs to win.
  send(successor, {.kind = Message::Kind::lead});
  return true;
}

// ---- Reads

bool Consensus::read(std::uint64_t ticket, Time now) {
  now_ = now;
  if (leads()) {
    on_ask_read(settings_.self, ticket);
  } else if (leader_ != 0) {
    send(leader_, {.kind = Message::Kind::ask_read, .ticket = ticket});
  }
  return leader_ != 0;
}

void Consensus::on_ask_read(NodeId from, std::uint64_t ticket) {
  if (!leads()) return;
  reads_.push_back({from, ticket, std::max(commit_, settled_), sent_});
  has_news_ = true;
  answer_reads();
}

void Consensus::answer_reads() {
  const bool at_once = has_lease() || settings_.errs(Bug::reads_alone, !reads_.empty());
  const Time confirmed = of_majority(&Peer::confirmed, sent_ + Time(1));
  std::erase_if(reads_, [&](const Read& read) {
    if (!at_once && confirmed <= read.asked) return false;
    if (read.from == settings_.self) {
      effects_.reads.push_back({read.ticket, read.index});
    } else {
      send(read.from, {.kind = Message::Kind::read, .index = read.index, .ticket = read.ticket});
    }
    return true;
  });
}

// Who answered a message votes for nobody else until an election timeout has passed since it came,
// which was after it was sent. A tenth is left for clocks that do not run alike.
bool Consensus::has_lease() const {
  const bool from_answer = settings_.errs(Bug::lease_from_answer, !reads_.empty());
  if (handed_over_ || (!settings_.lease && !from_answer)) return false;
  return now_ < of_majority(from_answer ? &Peer::heard : &Peer::confirmed, now_) +
                    settings_.election * 9 / 10;
}

// ---- All of it

template <class T>
T Consensus::of_majority(T Peer::*what, T own) const {
  std::vector<T> all;
  for (const auto& [id, where] : log_.members())
    all.push_back(id == settings_.self ? own : peers_.at(id).*what);
  std::sort(all.begin(), all.end(), std::greater<>());
  return all[all.size() / 2];
}

void Consensus::send(NodeId to, Message message) {
  message.from = settings_.self;
  message.to = to;
  message.term = term();
  effects_.messages.push_back(std::move(message));
}

}  // namespace raft
