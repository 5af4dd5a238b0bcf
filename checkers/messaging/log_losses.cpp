#include "checkers/messaging/log_losses.h"

#include <algorithm>
#include <limits>
#include <numeric>

namespace clew::messaging {
namespace {

struct FinalRead {
  Nanos begins = Nanos::min();
  Offset reach = 0;              // It covers all offsets below.
  const Poll* end = nullptr;     // Found nothing at `reach`.
  const Send* newest = nullptr;  // Of the records that it returned.
};

// Of the records in the history. The log may have had others before it began.
struct OffsetRange {
  Offset lowest = std::numeric_limits<Offset>::max(), highest = -1;
};

OffsetRange offsets_of(const Log& log) {
  OffsetRange range;
  const auto add = [&](Offset offset) {
    range = {std::min(range.lowest, offset), std::max(range.highest, offset)};
  };
  for (const Send& send : log.sends)
    if (send.offset) add(*send.offset);
  for (const Poll& poll : log.polls)
    for (const Record& record : poll.records) add(record.offset);
  return range;
}

FinalRead final_read_of(const Log& log, Offset lowest) {
  FinalRead read{.reach = lowest};
  for (const Send& send : log.sends)
    read.begins = std::max(read.begins,
                           send.request.ok() ? send.request.completed() : send.request.invoked());
  for (const Poll& poll : log.polls) {
    if (poll.request.invoked() < read.begins || *poll.from > read.reach) continue;
    if (poll.records.empty() && *poll.from == read.reach) read.end = &poll;
    for (const Record& record : poll.records) {
      if (record.offset < read.reach) continue;
      read.reach = record.offset + 1;
      read.end = nullptr;
      const auto& send = log.messages[record.message].send;
      if (send && (read.newest == nullptr || read.newest < &log.sends[*send]))
        read.newest = &log.sends[*send];
    }
  }
  return read;
}

// For each acknowledged send, the last poll whose range has its offset; null if there is none.
std::vector<const Poll*> last_polls_across(const Log& log) {
  std::vector<std::pair<Offset, std::size_t>> sends;
  for (std::size_t i = 0; i < log.sends.size(); ++i)
    if (log.sends[i].offset) sends.emplace_back(*log.sends[i].offset, i);
  std::ranges::sort(sends);
  // Leads past the sends that have their poll, so that overlapping polls take no quadratic time.
  std::vector<std::size_t> skip(sends.size() + 1);
  std::iota(skip.begin(), skip.end(), std::size_t{0});
  const auto next_open = [&](std::size_t at) {
    for (; skip[at] != at; at = skip[at]) skip[at] = skip[skip[at]];
    return at;
  };
  std::vector<const Poll*> polls(log.sends.size());
  std::size_t open = sends.size();
  for (auto poll = log.polls.rbegin(); poll != log.polls.rend() && open > 0; ++poll) {
    if (poll->records.empty()) continue;
    const auto first = std::ranges::lower_bound(sends, std::pair(*poll->from, std::size_t{0}));
    for (std::size_t at = next_open(static_cast<std::size_t>(first - sends.begin()));
         at < sends.size() && sends[at].first <= poll->records.back().offset; at = next_open(at)) {
      polls[sends[at].second] = &*poll;
      skip[at] = at + 1;
      --open;
    }
  }
  return polls;
}

std::string acknowledged(const Log& log, const Send& send) {
  return log.text({*send.offset, send.message}) +
         (send.request.ok() ? " was acknowledged" : " was committed");
}

}  // namespace

void check_final_read(const Log& log, Anomalies& anomalies) {
  const auto [lowest, highest] = offsets_of(log);
  const FinalRead read = final_read_of(log, lowest);
  const std::vector<const Poll*> across = last_polls_across(log);
  for (std::size_t i = 0; i < log.sends.size(); ++i) {
    const Send& send = log.sends[i];
    if (!send.offset) continue;
    const auto& last_poll = log.messages[send.message].last_poll;
    const Nanos seen = last_poll ? log.polls[*last_poll].request.invoked() : Nanos::min();
    const Nanos present = std::max(seen, send.request.completed());
    if (across[i] != nullptr && present < across[i]->request.invoked())
      anomalies.add(Violation::lost_record,
                    acknowledged(log, send) + ", but the last poll across that offset lacks it",
                    {log.witness(send), log.witness(*across[i], *send.offset)});
    // An empty poll alone proves nothing: the high watermark may lag.
    else if (*send.offset >= read.reach && read.end != nullptr && read.newest != nullptr &&
             present < read.newest->request.invoked())
      anomalies.add(Violation::lost_record,
                    acknowledged(log, send) + ", but after a later send the log ends at offset " +
                        std::to_string(read.reach - 1),
                    {log.witness(send), log.witness(*read.newest), log.witness(*read.end, 0)});
  }
  if (highest >= read.reach)
    anomalies.doubt(
        cause_code::no_final_reads,
        "incomplete final read" + anomalies.on_key() + ": offsets " + std::to_string(read.reach) +
            " to " + std::to_string(highest) + " were not read in order after the last send" +
            (log.sends.empty() || log.sends.back().request.ok() ? "" : ", which did not succeed"));
}

std::size_t check_unpolled(const Log& log, Anomalies& anomalies) {
  const Poll* furthest = nullptr;
  Record last{.offset = -1};
  for (const Poll& poll : log.polls)
    for (const Record& record : poll.records)
      if (poll.request.ok() && record.offset > last.offset) {
        furthest = &poll;
        last = record;
      }
  std::size_t unseen = 0;
  for (const Send& send : log.sends) {
    if (!send.committed || log.messages[send.message].last_poll) continue;
    if (furthest != nullptr && send.offset && *send.offset <= last.offset)
      anomalies.add(
          Violation::lost_record,
          acknowledged(log, send) + " and never polled, though " + log.text(last) + " was",
          {log.witness(send), log.witness(*furthest, last.offset)});
    else
      ++unseen;
  }
  return unseen;
}

}  // namespace clew::messaging
