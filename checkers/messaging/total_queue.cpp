#include "checkers/messaging/total_queue.h"

#include <algorithm>
#include <optional>

#include "checkers/messaging/anomalies.h"
#include "checkers/messaging/value_numbers.h"
#include "harness/util/excerpt.h"

namespace clew {
namespace messaging {
namespace {

using namespace std::string_view_literals;

struct QueueCounts {
  std::size_t acknowledged = 0, delivered = 0, redelivered = 0, missing = 0;
};

bool is_drain(const Exchange& exchange) { return exchange.invocation->f == "drain"sv; }

bool means_empty(std::string_view why) {
  return why == "empty" || why == "exhausted" || why == compare_failed;
}

// Jepsen's clients report an empty queue as a failure.
bool found_empty(const Exchange& exchange, bool is_batch) {
  if (exchange.outcome() == Kind::info) return false;
  if (is_drain(exchange)) return exchange.ok();
  const Op& response = *exchange.completion;
  if (exchange.ok())
    return response.value.is_nil() || (is_batch && response.value.as_list().empty());
  return means_empty(response.value.is_text() ? response.value.as_text() : response.error);
}

std::span<const Value> elements_of(const Exchange& exchange, bool is_batch) {
  if (exchange.completion == nullptr) return {};
  const Value& value = exchange.completion->value;
  if (!is_drain(exchange) && !is_batch) return {&value, exchange.ok() && !value.is_nil() ? 1U : 0U};
  if (value.is_list() && exchange.outcome() != Kind::fail) return value.as_list();
  // Older Jepsen tests record the dequeues of a drain one by one.
  if (exchange.ok() && !value.is_nil() && !(value.is_text() && means_empty(value.as_text())))
    reject(*exchange.completion, "needs a list of elements, not " + excerpt(to_text(value), 60));
  return {};
}

std::string element_text(const Value& element) { return excerpt(to_text(element), 40); }

// The places in Requests of one queue's operations.
struct QueueRequests {
  std::vector<std::uint32_t> dequeues{};  // With the drains.
  std::vector<std::uint32_t> others{};
};

class QueueCheck {
 public:
  QueueCheck(const Requests& requests, Nanos requeue_wait, Anomalies& anomalies,
             QueueCounts& counts)
      : requests_(requests), requeue_wait_(requeue_wait), anomalies_(anomalies), counts_(counts) {}

  void run(const QueueRequests& queue) {
    Requests::Buffer buffer;
    elements_.reserve(queue.others.size());
    for (const std::uint32_t at : queue.others) {
      if (anomalies_.must_stop_soon()) return;
      const Exchange exchange = requests_.exchange(at, buffer);
      if (exchange.invocation->f != "enqueue"sv)
        reject(*exchange.invocation,
               "is no operation of a queue, which has enqueue, dequeue and drain");
      add_enqueue(exchange.request, *exchange.invocation);
    }
    for (const std::uint32_t at : queue.dequeues) {
      if (anomalies_.must_stop_soon()) return;
      add_dequeue(requests_.exchange(at, buffer));
    }
    check_losses();
  }

 private:
  struct Element {
    std::optional<Request> enqueue{};  // A failed one only if there is no other.
    bool delivered = false;
  };
  struct Dequeue {
    Request request{};
    bool is_drain = false;
  };

  Element& element_of(const Value& value) {
    const std::uint32_t number = values_.number(value);
    return number < elements_.size() ? elements_[number] : elements_.emplace_back();
  }

  std::string enqueued_text(const Request& enqueue) const {
    Requests::Buffer buffer;
    return element_text(requests_.invocation(enqueue.at(), buffer).value);
  }

  Witness enqueue_witness(const Request& request) const {
    return {request, "enqueue " + enqueued_text(request) +
                         (request.outcome() == Kind::fail ? ": failed" : "")};
  }

  // A dequeue that returned a list of elements.
  bool is_batch(const Exchange& exchange) const {
    return !has_list_elements_ && !is_drain(exchange) && exchange.ok() &&
           exchange.completion->value.is_list();
  }

  void add_enqueue(const Request& request, const Op& op) {
    if (op.value.is_nil()) reject(op, "needs an element; nil stands for an empty queue");
    has_list_elements_ |= op.value.is_list();
    Element& element = element_of(op.value);
    if (!element.enqueue || element.enqueue->outcome() == Kind::fail)
      element.enqueue = request;
    else if (request.outcome() != Kind::fail)
      reject(op, "repeats the element " + element_text(op.value) +
                     ", so a redelivery could hide a loss; enqueue each only once");
    if (request.ok()) ++counts_.acknowledged;
    last_enqueue_ = std::max(last_enqueue_, request.ok() ? request.completed() : request.invoked());
  }

  void add_dequeue(const Exchange& exchange) {
    const bool batch = is_batch(exchange);
    has_batches_ |= batch;
    for (const Value& element : elements_of(exchange, batch)) check_delivery(exchange, element);
    const Dequeue dequeue{exchange.request, is_drain(exchange)};
    if (found_empty(exchange, batch)) empty_.push_back(dequeue);
    if (exchange.outcome() == Kind::info) indeterminate_.push_back(dequeue);
    last_dequeue_ = exchange.request.invoked();
  }

  void check_delivery(const Exchange& exchange, const Value& value) {
    const Request& request = exchange.request;
    last_delivery_ = request.invoked();
    Element& element = element_of(value);
    ++(std::exchange(element.delivered, true) ? counts_.redelivered : counts_.delivered);
    const auto report = [&](Violation kind, const char* why) {
      std::vector<Witness> witnesses;
      if (element.enqueue) witnesses.push_back(enqueue_witness(*element.enqueue));
      witnesses.push_back({request, exchange.invocation->f + " -> " + element_text(value)});
      anomalies_.add(kind, element_text(value) + " was dequeued" + why, std::move(witnesses));
    };
    if (!element.enqueue)
      report(Violation::never_enqueued, ", though nobody enqueued it");
    else if (element.enqueue->outcome() == Kind::fail)
      report(Violation::aborted_read, ", though its enqueue failed");
    else if (request.completed() < element.enqueue->invoked())
      report(Violation::read_from_future, " before it was enqueued");
  }

  // Responses that the queue is empty, after the last enqueue and the last delivery.
  struct Drained {
    const Dequeue* proof = nullptr;  // The first one that has waited for requeues.
    bool ends_empty = false;         // No dequeue began after the last one.
  };

  Drained drained() const {
    Drained out;
    Nanos since = Nanos::max();
    for (const Dequeue& dequeue : empty_) {
      const Request& request = dequeue.request;
      if (request.invoked() < last_enqueue_ || request.completed() < last_delivery_) continue;
      since = std::min(since, request.invoked());
      if (out.proof == nullptr && (dequeue.is_drain || request.invoked() - since >= requeue_wait_))
        out.proof = &dequeue;
      out.ends_empty |= request.completed() >= last_dequeue_;
    }
    return out;
  }

  void check_losses() {
    std::vector<Request> missing;
    for (const auto& [enqueue, delivered] : elements_)
      if (enqueue && enqueue->ok() && !delivered) missing.push_back(*enqueue);
    std::ranges::sort(missing, {}, &Request::at);
    counts_.missing += missing.size();
    if (missing.empty()) return;
    const auto [proof, ends_empty] = drained();
    if (proof == nullptr && !ends_empty)
      return anomalies_.doubt(
          cause_code::no_final_reads,
          "incomplete drain" + anomalies_.on_key() + ": the queue was not found empty at the end");
    std::vector<Request> indeterminate;
    bool may_take_many = false;
    for (const Dequeue& dequeue : indeterminate_) {
      if (proof != nullptr && dequeue.request.invoked() > proof->request.completed()) continue;
      indeterminate.push_back(dequeue.request);
      may_take_many |= dequeue.is_drain || has_batches_;
    }
    const Request* unexcused = first_unexcused(missing, indeterminate);
    if (unexcused == nullptr) return;
    const std::string what =
        enqueued_text(*unexcused) + anomalies_.on_key() + " was never dequeued";
    if (proof == nullptr)
      anomalies_.doubt(
          cause_code::no_final_reads,
          "incomplete drain: " + what + ", but the queue was empty for less than --requeue-wait");
    else if (may_take_many)
      anomalies_.doubt("possibly-lost",
                       "possibly lost: " + what + ", unless by an indeterminate drain or batch");
    else if (missing.size() <= indeterminate.size())
      anomalies_.doubt(
          "possibly-lost",
          "possibly lost: " + what +
              ", unless by a dequeue whose client had given up before it was enqueued");
    else
      report_loss(*unexcused, missing.size(), indeterminate.size(), *proof);
  }

  // Each indeterminate dequeue excuses one element whose enqueue began before it ended. These sets
  // are nested, so a greedy matching is a maximum one.
  static const Request* first_unexcused(const std::vector<Request>& missing,
                                        std::vector<Request> dequeues) {
    std::ranges::sort(dequeues, {}, &Request::completed);
    std::size_t excused = 0;
    for (const Request& dequeue : dequeues)
      if (excused < missing.size() && missing[excused].invoked() <= dequeue.completed()) ++excused;
    return excused < missing.size() ? &missing[excused] : nullptr;
  }

  void report_loss(const Request& enqueue, std::size_t missing, std::size_t excuses,
                   const Dequeue& proof) {
    std::string what = enqueued_text(enqueue) +
                       " was acknowledged and never dequeued, though the queue was drained";
    if (missing > 1) what += "; " + std::to_string(missing) + " elements are missing";
    if (excuses > 0)
      what += ", and indeterminate dequeues explain at most " + std::to_string(excuses);
    anomalies_.add(Violation::lost_element, what,
                   {enqueue_witness(enqueue),
                    {proof.request, std::string(proof.is_drain ? "drain" : "dequeue -> empty")}},
                   missing - excuses);
  }

  const Requests& requests_;
  const Nanos requeue_wait_;
  Anomalies& anomalies_;
  QueueCounts& counts_;
  ValueNumbers values_;
  std::vector<Element> elements_;               // By number.
  std::vector<Dequeue> empty_, indeterminate_;  // In order of invocation.
  bool has_list_elements_ = false, has_batches_ = false;
  Nanos last_enqueue_ = Nanos::min(), last_dequeue_ = Nanos::min(), last_delivery_ = Nanos::min();
};

class TotalQueueChecker final : public RequestChecker {
 public:
  explicit TotalQueueChecker(Nanos requeue_wait) : requeue_wait_(requeue_wait) {}

  Verdict check_requests(const Requests& requests, const Limits& limits,
                         std::stop_token stop) const override {
    Anomalies anomalies(requests, limits, std::move(stop));
    std::map<std::string, QueueRequests> queues;
    Requests::Buffer buffer;
    for (std::uint32_t at = 0; at < requests.size(); ++at) {
      const Op& op = requests.invocation(at, buffer);
      QueueRequests& queue = queues[op.key];
      (op.f == "dequeue"sv || op.f == "drain"sv ? queue.dequeues : queue.others).push_back(at);
    }
    QueueCounts counts;
    for (const auto& [key, queue] : queues) {
      if (!anomalies.begin_key(key, queue.dequeues.size() + queue.others.size())) break;
      QueueCheck(requests, requeue_wait_, anomalies, counts).run(queue);
    }
    if (counts.delivered == 0) anomalies.doubt("nothing-delivered", "no element was dequeued");
    Verdict verdict = anomalies.verdict(
        "total-queue", "elements: " + std::to_string(counts.acknowledged) + " acknowledged, " +
                           std::to_string(counts.delivered) + " delivered, " +
                           std::to_string(counts.redelivered) + " redelivered, " +
                           std::to_string(counts.missing) + " missing");
    if (verdict.outcome == Outcome::valid && counts.missing > 0) {
      verdict.reason += ", which indeterminate dequeues may have taken";
      verdict.exact = false;
    }
    return verdict;
  }

 private:
  const Nanos requeue_wait_;
};

}  // namespace
}  // namespace messaging

std::unique_ptr<Checker> total_queue_checker(Nanos requeue_wait) {
  return std::make_unique<messaging::TotalQueueChecker>(requeue_wait);
}

}  // namespace clew
