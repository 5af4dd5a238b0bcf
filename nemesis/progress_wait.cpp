#include "nemesis/progress_wait.h"

#include <algorithm>
#include <utility>

#include "harness/capabilities/groups.h"

namespace clew {

bool ProgressWait::is_over(const Arena& arena) {
  if (!since_) since_ = Clock::now();
  return (arena.asker == nullptr || arena.asker->changed_since(*since_)) &&
         (arena.groups == nullptr || arena.groups->has_served_since(arena.group, *since_));
}

Value::List views_of(const Arena& arena, const Cut& cut) {
  Value::List views;
  for (const Node& node : arena.cluster.nodes()) {
    Value::List view;
    for (const Node& other : arena.cluster.nodes())
      if (std::ranges::find(cut.links, std::pair(node.id, other.id)) == cut.links.end())
        view.emplace_back(other.name);
    views.emplace_back(std::move(view));
  }
  return views;
}

}  // namespace clew
