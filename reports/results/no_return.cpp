#include "reports/results/no_return.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "harness/io/json_fields.h"
#include "harness/io/regular_file.h"
#include "reports/wording.h"

namespace clew {

static void fields(JsonFields& json, Continuations& it) {
  json("from_ns", it.from)("failed", it.failures.hits)("runs", it.failures.tries);
  if (it.failures.hits > it.failures.tries || it.from < Nanos{0} || it.from == never)
    throw UsageError("a moment is not what clew writes");
}

static void fields(JsonFields& json, NoReturn& it) {
  std::string schema = "clew.no-return/1";
  json("schema", schema)("symptom_ns", it.symptom)("ends_faults", it.ends_faults)("moments",
                                                                                  it.moments);
  if (it.symptom == never || !std::ranges::is_sorted(it.moments, {}, &Continuations::from))
    throw UsageError("its moments are not in order");
}

namespace {

Rate sum_of(const std::vector<Continuations>& moments, Nanos before) {
  Rate sum;
  for (const Continuations& it : moments)
    if (it.from < before) sum = {sum.hits + it.failures.hits, sum.tries + it.failures.tries};
  return sum;
}

Rate rest_of(const Rate& all, const Rate& part) {
  return {all.hits - part.hits, all.tries - part.tries};
}

// The logarithm of the chance of these outcomes, if each share is as likely as any other.
double log_evidence(const Rate& rate) {
  const auto log_factorial = [](std::uint64_t n) {
    return std::lgamma(static_cast<double>(n + 1));
  };
  return log_factorial(rate.hits) + log_factorial(rate.tries - rate.hits) -
         log_factorial(rate.tries + 1);
}

double expected_share(const Rate& rate) {
  return static_cast<double>(rate.hits + 1) / static_cast<double>(rate.tries + 2);
}

// For each moment, how likely it is that the step lies between it and the one before. They add up
// to 1.
std::vector<double> step_probabilities(const std::vector<Continuations>& moments, const Rate& all) {
  // The share may rise and fall on the way. Of several steps, the one to nearly all is wanted.
  constexpr std::uint64_t assumed_failures = 8;
  constexpr double step_down = -10;  // The nearer the symptom, the likelier the failure.
  std::vector<double> weights{-std::numeric_limits<double>::infinity()};
  for (std::size_t i = 1; i < moments.size(); ++i) {
    const Rate before = sum_of(moments, moments[i].from), after = rest_of(all, before);
    weights.push_back(
        std::log(static_cast<double>((moments[i].from - moments[i - 1].from).count()) + 1) +
        log_evidence(before) +
        log_evidence({after.hits + assumed_failures, after.tries + assumed_failures}) +
        (expected_share(after) > expected_share(before) ? 0 : step_down));
  }
  const double highest = std::ranges::max(weights);
  double sum = 0;
  for (double& weight : weights) sum += weight = std::exp(weight - highest);
  for (double& weight : weights) weight /= sum;
  return weights;
}

}  // namespace

void NoReturn::add(Nanos from, bool has_failed) {
  auto place = std::ranges::lower_bound(moments, from, {}, &Continuations::from);
  if (place == moments.end() || place->from != from) place = moments.insert(place, {from});
  ++place->failures.tries;
  place->failures.hits += has_failed ? 1 : 0;
}

Rate NoReturn::overall() const { return sum_of(moments, never); }

Nanos NoReturn::quantile(double probability) const {
  if (moments.size() < 2) return std::chrono::round<Nanos>(symptom * probability);
  const std::vector<double> steps = step_probabilities(moments, overall());
  for (std::size_t i = 1; i < moments.size(); probability -= steps[i++])
    if (probability < steps[i])
      return moments[i - 1].from +
             std::chrono::round<Nanos>((moments[i].from - moments[i - 1].from) *
                                       (probability / steps[i]));
  return moments.back().from;
}

std::optional<Jump> NoReturn::jump() const {
  constexpr double tail = 0.05;
  constexpr std::uint64_t runs_before = 24;
  const Nanos at = quantile(0.5);
  const Rate earlier = sum_of(moments, at), after = rest_of(overall(), earlier);
  Rate before = earlier;
  for (const Continuations& it : moments)
    if (const Rate rest = rest_of(earlier, sum_of(moments, it.from));
        it.from < at && rest.tries >= runs_before)
      before = rest;
  if (before.high() >= after.low()) return std::nullopt;
  return Jump{at, quantile(tail), quantile(1 - tail), before, after};
}

std::string NoReturn::sentence() const {
  const auto share = [](const Rate& it) { return grouped(it.hits) + " of " + grouped(it.tries); };
  const std::optional<Jump> found = jump();
  const std::string other =
      ends_faults ? "another seed and without further faults" : "another seed";
  if (!found)
    return "no moment stands out: " + share(overall()) +
           " runs still failed when they went on under " + other;
  return "at " + at_second(found->at) + " (" + at_second(found->earliest) + " to " +
         at_second(found->latest) + "), and the symptom is at " + at_second(symptom) + ". Under " +
         other + " from just before it, " + share(found->before) +
         " runs still failed, and from after it " + share(found->after);
}

std::string no_return_json(const NoReturn& it) { return JsonFields::line(it); }

std::optional<NoReturn> read_no_return(const std::filesystem::path& run_folder) {
  const std::filesystem::path file = run_folder / no_return_file;
  if (std::error_code error; !std::filesystem::exists(file, error)) return std::nullopt;
  NoReturn read;
  JsonFields::decode(parse_json(read_regular_file(file)), read);
  return read;
}

}  // namespace clew
