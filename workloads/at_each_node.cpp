#include "workloads/at_each_node.h"

#include <map>
#include <memory>
#include <string>
#include <utility>

namespace clew {
namespace {

class OnceAtEachNode final : public Generator {
 public:
  explicit OnceAtEachNode(std::vector<Op> ops) : ops_(std::move(ops)) {}

  Next next(const Context& context) override {
    std::size_t& given = given_[std::string(context.node)];
    if (given == ops_.size()) return Done{};
    return ops_[given++];
  }

 private:
  std::vector<Op> ops_;
  std::map<std::string, std::size_t> given_;  // By node.
};

}  // namespace

Gen once_at_each_node(std::vector<Op> ops) {
  return std::make_unique<OnceAtEachNode>(std::move(ops));
}

}  // namespace clew
