#include "checkers/messaging/log_order.h"

#include <algorithm>
#include <unordered_map>
#include <utility>

namespace clew::messaging {
namespace {

// The first response that showed a record: that of a send or of a poll.
struct Sighting {
  Record record{};
  const Send* send = nullptr;
  const Poll* poll = nullptr;

  bool exists() const { return send != nullptr || poll != nullptr; }
  std::pair<Offset, std::uint32_t> place() const { return {record.offset, record.message}; }
  Nanos time() const { return (send != nullptr ? send->request : poll->request).completed(); }
};

class OrderCheck {
 public:
  OrderCheck(const Log& log, const Requests& requests, Anomalies& anomalies)
      : log_(log), requests_(requests), anomalies_(anomalies), places_(log.messages.size()) {
    for (const Send& send : log.sends)
      if (send.committed && send.offset)
        note({.record = {*send.offset, send.message}, .send = &send});
    for (const Poll& poll : log.polls)
      for (const Record& record : poll.records) note({.record = record, .poll = &poll});
    records_.reserve(places_.size() + duplicates_.size());
    for (const Sighting& seen : places_)
      if (seen.exists()) records_.push_back(&seen);
    for (const auto& [place, seen] : duplicates_) records_.push_back(&seen);
    std::ranges::sort(records_, {}, [](const Sighting* seen) { return seen->place(); });
  }

  void run(bool in_real_time) {
    check_origins();
    check_offsets();
    check_producers();
    if (in_real_time) check_real_time();
    for (const Poll& poll : log_.polls) check_contiguous(poll);
  }

 private:
  void note(const Sighting& seen) {
    Sighting& usual = places_[seen.record.message];
    Sighting& first =
        !usual.exists() || usual.place() == seen.place() ? usual : duplicates_[seen.place()];
    if (!first.exists() || seen.time() < first.time()) first = seen;
  }

  // There must be one.
  const Sighting* first_from(Offset offset) const {
    return *std::ranges::partition_point(
        records_, [&](const Sighting* seen) { return seen->record.offset < offset; });
  }

  Witness witness(const Sighting& seen) const {
    return seen.send != nullptr ? log_.witness(*seen.send)
                                : log_.witness(*seen.poll, seen.record.offset);
  }

  const Send* send_of(const Record& record) const {
    const auto& send = log_.messages[record.message].send;
    return send ? &log_.sends[*send] : nullptr;
  }

  void check_origins() {
    std::vector<bool> reported(log_.messages.size());
    for (const Poll& poll : log_.polls)
      for (const Record& record : poll.records) {
        if (reported[record.message]) continue;
        const Send* send = send_of(record);
        const auto report = [&](Violation kind, const char* why) {
          std::vector<Witness> witnesses;
          if (send != nullptr) witnesses.push_back(log_.witness(*send));
          witnesses.push_back(log_.witness(poll, record.offset));
          anomalies_.add(kind, "a poll returned " + log_.text(record) + why, std::move(witnesses));
          reported[record.message] = true;
        };
        if (send == nullptr)
          report(Violation::never_sent, ", which nobody sent");
        else if (send->request.outcome() == Kind::fail && poll.request.ok())
          report(Violation::aborted_read, ", though its send failed");
        else if (poll.request.completed() < send->request.invoked())
          report(Violation::read_from_future, " before it was sent");
      }
  }

  void check_offsets() {
    const auto conflict = [&](Violation kind, const Sighting* a, const Sighting* b) {
      if (b->time() < a->time()) std::swap(a, b);
      anomalies_.add(kind,
                     "the log had " + log_.text(a->record) + ", and also " + log_.text(b->record),
                     {witness(*a), witness(*b)});
    };
    const Sighting* before = nullptr;
    for (const Sighting* seen : records_) {
      if (before != nullptr && before->record.offset == seen->record.offset)
        conflict(Violation::inconsistent_offset, before, seen);
      if (&places_[seen->record.message] != seen)
        conflict(Violation::duplicate_record, &places_[seen->record.message], seen);
      before = seen;
    }
  }

  void check_producers() {
    using LastSends = std::unordered_map<std::int64_t, const Send*>;
    LastSends last;               // By process.
    LastSends last_acknowledged;  // By client, which outlives an `info`.
    for (const Send& send : log_.sends) {
      const Sighting* place = &places_[send.message];
      if (!send.committed || !place->exists()) continue;
      const std::int64_t client = requests_.client(send.process);
      const Send* before = std::exchange(last[send.process], &send);
      if (before == nullptr) before = last_acknowledged[client];
      if (send.request.ok()) last_acknowledged[client] = &send;
      if (before == nullptr) continue;
      const Sighting& earlier = places_[before->message];
      if (earlier.record.offset <= place->record.offset) continue;
      std::vector<Witness> witnesses{log_.witness(*before)};
      if (!before->offset) witnesses.push_back(witness(earlier));
      if (!send.offset) witnesses.push_back(witness(*place));
      witnesses.push_back(log_.witness(send));
      anomalies_.add(Violation::non_monotonic_send,
                     "one client appended " + log_.text(earlier.record) + ", and then " +
                         log_.text(place->record),
                     std::move(witnesses));
    }
  }

  void check_real_time() {
    const Sighting* oldest = nullptr;  // Of the records further on in the log.
    for (auto it = records_.rbegin(); it != records_.rend(); ++it) {
      const Sighting& seen = **it;
      const Send* send = send_of(seen.record);
      if (oldest != nullptr && send != nullptr && oldest->record.offset > seen.record.offset &&
          oldest->time() < send->request.invoked())
        anomalies_.add(Violation::reordered_record,
                       log_.text(seen.record) + " was sent when the log already had " +
                           log_.text(oldest->record),
                       {witness(*oldest), witness(seen), log_.witness(*send)});
      if (oldest == nullptr || seen.time() < oldest->time()) oldest = &seen;
    }
  }

  // Offsets may be sparse, so a gap counts only if some response shows a record in it.
  void check_contiguous(const Poll& poll) {
    if (poll.records.empty()) return;
    Offset next = poll.from.value_or(poll.records.front().offset);
    if (poll.may_skip) next = std::max(next, poll.records.front().offset);
    for (const Record& record : poll.records) {
      const Offset position = std::exchange(next, record.offset + 1);
      if (record.offset == position) continue;
      const Sighting* skipped = record.offset > position ? first_from(position) : nullptr;
      if (skipped != nullptr && skipped->record.offset == record.offset) continue;
      std::vector<Witness> witnesses;
      if (poll.previous && &record == &poll.records.front())
        witnesses.push_back(log_.witness(log_.polls[*poll.previous], position - 1));
      if (skipped != nullptr) witnesses.push_back(witness(*skipped));
      witnesses.push_back(log_.witness(poll, record.offset));
      const std::string what =
          "a consumer at offset " + std::to_string(position) + " next got " + log_.text(record);
      if (skipped == nullptr)
        anomalies_.add(Violation::non_monotonic_poll, what, std::move(witnesses));
      else
        anomalies_.add(Violation::poll_skip, what + ", and so missed " + log_.text(skipped->record),
                       std::move(witnesses));
    }
  }

  const Log& log_;
  const Requests& requests_;
  Anomalies& anomalies_;
  std::vector<Sighting> places_;  // By message: where its send put it, or else a poll.
  std::map<std::pair<Offset, std::uint32_t>, Sighting> duplicates_;  // At other offsets.
  std::vector<const Sighting*> records_;                             // Both, by offset and message.
};

}  // namespace

void check_order(const Log& log, const Requests& requests, bool in_real_time,
                 Anomalies& anomalies) {
  OrderCheck(log, requests, anomalies).run(in_real_time);
}

}  // namespace clew::messaging
