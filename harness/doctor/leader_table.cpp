// [leader]: whether a majority names one leader in one term, before and after its kill.

#include <algorithm>

#include "harness/doctor/leader_guess.h"
#include "harness/doctor/stages.h"
#include "harness/roles.h"
#include "harness/systems/described/led_system.h"
#include "harness/util/text.h"

namespace clew::doctor {
namespace {

constexpr const char* leader_table = "[leader]";

std::vector<DescribedReply> ask_running(Checkup& checkup, const RequestTemplate& request,
                                        std::span<const Node> nodes) {
  std::vector<DescribedReply> replies;
  for (const Node& node : nodes)
    replies.push_back(checkup.is_up(node) ? checkup.ask(node, request)
                                          : DescribedReply{.error = "it is down"});
  return replies;
}

std::optional<LeaderGuess> guess_by(Checkup& checkup, const RequestTemplate& request) {
  return guess_leader(checkup.cluster, checkup.leading,
                      ask_running(checkup, request, checkup.leading));
}

// Nodes that have one leader, and the table that says how to ask them.
struct LedGroup {
  std::span<const Node> nodes{};
  const LeaderQuestion* question = nullptr;
  std::string table = leader_table, key = "leader";
};

// An empty `role` is the one whose leader is the system's.
LedGroup led_group(const Checkup& checkup, const std::string& role = "") {
  const Description& file = checkup.file;
  LedGroup group{checkup.leading, &file.leader.value()};
  if (!role.empty())
    group = {nodes_of_role(file.facts.roles, checkup.cluster, role), &file.role_leaders.at(role),
             std::string(leader_table) + " " + role};
  const NodeRole* its = role_of(file.facts.roles, group.nodes.front().id);
  for (std::size_t i = 0; its != nullptr && i < file.facts.roles.size(); ++i)
    if (const auto found = file.lines.find("leader." + std::to_string(i));
        found != file.lines.end() && found->second == file.line_of("leader@" + its->name))
      group.key = found->first;
  return group;
}

// One round of the request of [leader].
class Survey {
 public:
  explicit Survey(Checkup& checkup) : Survey(checkup, led_group(checkup)) {}
  Survey(Checkup& checkup, LedGroup group)
      : checkup_(checkup),
        group_(std::move(group)),
        replies_(ask_running(checkup, group_.question->request, group_.nodes)) {
    // Twice, since a response may be understood only by that of a later node.
    for (int pass = 0; pass < 2; ++pass) {
      claims_.clear();
      for (std::size_t i = 0; i < replies_.size(); ++i)
        claims_.push_back(!replies_[i].answer
                              ? std::nullopt
                              : dynamic_cast<LedSystem&>(checkup.system)
                                    .leadership_in(*replies_[i].answer, checkup.cluster, node(i)));
    }
  }

  std::optional<Reign> reign() const {
    const std::vector<Reign> all = claimants();
    if (all.size() != 1) return std::nullopt;
    const auto supporters = std::ranges::count_if(claims_, [&](const auto& claim) {
      return claim && claim->leader == all[0].node.name && claim->term == all[0].term;
    });
    return 2 * supporters > std::ssize(claims_) ? std::optional(all[0]) : std::nullopt;
  }

  // Why there is no reign.
  Line explain() const {
    const LeaderQuestion& question = *group_.question;
    std::size_t good = 0;
    std::vector<std::int64_t> terms;
    for (const DescribedReply& reply : replies_) {
      if (!reply.answer || !reply.answer->is_good()) continue;
      ++good;
      if (question.term_at.empty()) continue;
      if (const auto term = reply.answer->number(question.term_at)) terms.push_back(*term);
    }
    const std::size_t leaders = claimants().size();
    if (good == 0 || (leaders == 1 && 2 * good <= replies_.size()))
      return wrong(
          question.request.port != 0 && !replies_[0].sent ? ".port" : request_key(question.request),
          "the request does not succeed on a majority");
    if (terms.empty() && !question.term_at.empty())
      return wrong(".term", "no response has a number at " + question.term_at.text);
    if (leaders > 1) return wrong(".leader", std::to_string(leaders) + " nodes would lead at once");
    if (leaders == 1 && !terms.empty() && std::ranges::count(terms, terms[0]) != std::ssize(terms))
      return wrong(".term", "the nodes have different numbers at " + question.term_at.text);
    const auto named =
        replies_[0].answer ? replies_[0].answer->at(question.leader_at) : std::nullopt;
    if (leaders == 0 && question.me_at.empty() && named && named->is_text() &&
        *named != Value("") &&
        std::ranges::none_of(claims_, [](const auto& it) { return it && !it->leader.empty(); }))
      return wrong(".leader", "no node would lead, since " + to_json(*named) +
                                  " is no node's name or address; add `me`, a pointer to the id of "
                                  "the node that responds");
    return wrong(!question.me_at.empty() && named ? ".me" : ".leader",
                 leaders == 0 ? "no node would lead" : "no majority names the leader");
  }

  Line wrong(const std::string& key, const std::string& text) const {
    Line line = checkup_.wrong(group_.table, group_.key + key, text);
    for (std::size_t i = 0; i < replies_.size(); ++i)
      line.evidence.push_back(text_of(node(i), replies_[i]));
    if (const auto guess = guess_leader(checkup_.cluster, group_.nodes, replies_))
      line.toml = guess->toml;
    return line;
  }

 private:
  const Node& node(std::size_t index) const { return group_.nodes[index]; }

  std::vector<Reign> claimants() const {
    std::vector<Reign> all;
    for (std::size_t i = 0; i < claims_.size(); ++i)
      if (claims_[i] && claims_[i]->leader == node(i).name)
        all.push_back({node(i), claims_[i]->term});
    return all;
  }

  Checkup& checkup_;
  LedGroup group_;
  std::vector<DescribedReply> replies_;
  std::vector<std::optional<Leadership>> claims_{};
};

std::string reign_text(const Reign& reign) {
  return reign.node.name + " leads" +
         (reign.term == 0 ? "" : " term " + std::to_string(reign.term));
}

// An index of the log in place of the term rises with each write.
bool rises_with_writes(Checkup& checkup, Reign reign) {
  for (int round = 0; round < 2; ++round) {
    const auto has_risen = [&] {
      const std::optional<Reign> next = Survey(checkup).reign();
      if (!next || next->node.id != reign.node.id || next->term <= reign.term) return false;
      reign = *next;
      return true;
    };
    if (!checkup.has_registers() || !checkup.find_writer() ||
        !eventually(std::chrono::milliseconds(300), has_risen))
      return false;
  }
  return true;
}

void report_guess(Checkup& checkup, const RequestTemplate& request, const LeaderGuess& guess) {
  Line line{.status = Status::missing,
            .table = leader_table,
            .text = leader_benefit,
            .toml = {leader_table, "request = " + to_json("GET " + request.path.text())}};
  line.toml.insert(line.toml.end(), guess.toml.begin(), guess.toml.end());
  checkup.report(std::move(line));
  checkup.reigns.push_back({guess.leader, guess.term});
}

// Only on servers that clew has started: others get no request that their file does not give.
void look_for_status_page(Checkup& checkup) {
  if (checkup.is_existing() || !checkup.system.speaks_http() || checkup.leading.size() < 2 ||
      !checkup.file.facts.roles.empty())
    return;
  for (const char* path : {"/status", "/state", "/info", "/health", "/leader", "/raft"}) {
    const RequestTemplate request{.method = "GET", .path = Template(path)};
    const DescribedReply first = checkup.ask(checkup.writer, request);
    if (!first.answer) return;  // It does not take kindly to unknown paths.
    if (!first.answer->is_good()) continue;
    if (const auto guess = guess_by(checkup, request)) {
      checkup.status_request = request;
      return report_guess(checkup, request, *guess);
    }
  }
}

// A suggestion stands only if it follows the change of the leader.
void confirm_guess(Checkup& checkup, const Node& killed) {
  const RequestTemplate& request = *checkup.status_request;
  std::optional<LeaderGuess> guess;
  if (eventually(settling_time, [&] {
        guess = guess_by(checkup, request);
        return guess && guess->leader.id != killed.id;
      }))
    return report_guess(checkup, request, *guess);
  checkup.line_about(leader_table)->toml.clear();
  checkup.reigns.clear();
}

// Of another role than the leading one. It is not killed.
void check_leader_of(Checkup& checkup, const std::string& role) {
  const LedGroup group = led_group(checkup, role);
  std::optional<Survey> survey;
  if (checkup.await("a majority of " + role + " to name one leader", settling_time,
                    [&] { return survey.emplace(checkup, group).reign().has_value(); }))
    checkup.works(group.table, group.key, reign_text(*survey->reign()));
  else
    checkup.report(survey->explain());
}

}  // namespace

void check_leader(Checkup& checkup) {
  if (!checkup.file.leader) return look_for_status_page(checkup);
  for (const auto& [role, question] : checkup.file.role_leaders) check_leader_of(checkup, role);
  if (checkup.file.groups) return check_groups(checkup);
  std::optional<Survey> survey;
  Nanos quickest = Nanos::max();
  const auto has_reign = [&] {
    const Deadline began = Clock::now();
    survey.emplace(checkup);
    quickest = std::min<Nanos>(quickest, (Clock::now() - began) / std::ssize(checkup.leading));
    return survey->reign().has_value();
  };
  if (!checkup.await("a majority to name one leader", settling_time, has_reign))
    return checkup.report(survey->explain());
  const Reign reign = *survey->reign();
  if (rises_with_writes(checkup, reign))
    return checkup.report(
        Survey(checkup).wrong(".term", "it rises with each write, so it is no term"));
  checkup.reigns.push_back(reign);
  has_reign();
  const bool is_slow = quickest > std::chrono::milliseconds(80);
  checkup.works(leader_table, led_group(checkup).key,
                reign_text(reign) + (is_slow ? "; a request takes " + format_duration(quickest) +
                                                   ", so faults may strike late"
                                             : ""));
}

void check_leader_after_kill(Checkup& checkup, const Node& killed) {
  if (checkup.status_request) return confirm_guess(checkup, killed);
  if (!checkup.is_working(leader_table)) return;
  if (checkup.file.groups) return check_groups_after_kill(checkup, killed);
  const Reign before = checkup.reigns.back();
  std::optional<Survey> survey;
  // Writes that succeed have shown that the election is over.
  if (!checkup.await("a majority to name a new leader",
                     checkup.has_registers() ? settling_time : 2 * checkup.start_patience(),
                     [&] { return survey.emplace(checkup).reign().has_value(); })) {
    Line line = survey->explain();
    line.text = "after a kill of " + killed.name + ", " + line.text;
    return checkup.report(std::move(line));
  }
  const Reign after = *survey->reign();
  // A system without terms may have 0 throughout.
  if (after.node.id != before.node.id && after.term <= before.term && before.term != 0)
    return checkup.report(survey->wrong(".term", reign_text(before) + ", and after its kill " +
                                                     reign_text(after) +
                                                     "; a term rises with each election"));
  checkup.reigns.push_back(after);
  checkup.line_about(leader_table)->text +=
      "; after a kill of " + killed.name +
      (killed.id == checkup.reigns.front().node.id ? ", " : ", which led by then, ") +
      reign_text(after);
}

void note_leader(Checkup& checkup) {
  if (checkup.file.groups) return;
  std::optional<Reign> reign;
  eventually(settling_time, [&] {
    if (checkup.status_request) {
      const auto guess = guess_by(checkup, *checkup.status_request);
      if (guess) reign = {guess->leader, guess->term};
    } else if (checkup.is_working(leader_table)) {
      reign = Survey(checkup).reign();
    }
    return reign || checkup.reigns.empty();
  });
  if (reign) checkup.reigns.push_back(*reign);
}

}  // namespace clew::doctor
