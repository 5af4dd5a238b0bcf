#include "harness/run/feedback.h"

#include "harness/capabilities/groups.h"
#include "harness/roles.h"
#include "harness/verbs.h"

namespace clew {
namespace {

std::vector<std::string> names_of_nodes(const Cluster& cluster) {
  std::vector<std::string> names;
  for (const Node& node : cluster.nodes()) names.push_back(node.name);
  return names;
}

}  // namespace

Feedback::Feedback(const LiveRun& run, const RunSpec& spec)
    : load(spec, run.setting.verbs),
      service(names_of_nodes(run.setting.cluster), run.setting.verbs,
              run.setting.system.facts().slowest_start),
      situations(names_of_nodes(run.setting.cluster), run.setting.system.facts().log_patterns,
                 run.clock(),
                 [this](const std::string& name, const std::string& node) {
                   triggers_->reached(name, node);
                 }),
      run_(run) {}

void Feedback::connect(Runner& clients, Events& triggers, const Baseline& baseline,
                       const Groups* groups) {
  groups_ = groups;
  clients_ = &clients;
  triggers_ = &triggers;
  load.start(static_cast<int>(client_nodes(run_.setting.system, run_.setting.cluster).size()),
             baseline, [this](const FittedLoad& fitted) {
               clients_->set_timeouts(fitted.least_timeout, fitted.op_timeout);
               clients_->limit_workers(static_cast<std::size_t>(fitted.clients));
             });
  triggers.on_recovery([this] {
    clients_->end_backoff();
    burst();
  });
}

void Feedback::burst() {
  if (load.begin_burst(run_.now())) clients_->end_waits();
}

void Feedback::on(const OperationEvent& event) {
  service.see(event.op);
  if (event.is_write) situations.see_write(event.op);
  triggers_->told(event.op, event.is_write && event.op.kind == Kind::ok);
}

void Feedback::on(const FaultEvent& event) {
  const FaultRecord& fault = event.fault;
  situations.see(fault);
  load.see(fault);
  service.see(fault);
  if (fault.applied == never || fault.healed != never) return;
  burst();
  if (event.place.scenario != calibration_scenario || fault.verified || fault.healing != never)
    return;
  if (groups_ == nullptr || !groups_->gets_load(fault.group))
    return load.await_write_after(fault.applied);
  load.await_write_after(fault.applied, [this, group = fault.group](const std::string& key) {
    return groups_->group_of(key) == group;
  });
}

void Feedback::on(const LeaderEvent& event) {
  if (groups_ == nullptr || groups_->aim() == event.span.group) situations.see(event.span);
  service.see(event.span);
  triggers_->leader(event.span);
}

void Feedback::on(const LogEvent& event) {
  situations.see_log(event.node, event.line);
  if (triggers_->wants_logs()) triggers_->log_line(event.node, event.line);
}

}  // namespace clew
