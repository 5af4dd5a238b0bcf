#pragma once

#include <any>
#include <map>
#include <typeindex>
#include <vector>

namespace clew {

// What the probes of a run recorded, by type, and in the order of each journal.
class Records {
 public:
  template <class Record>
  const std::vector<Record>& all() const {
    static const std::vector<Record> none;
    const auto found = by_type_.find(typeid(Record));
    return found == by_type_.end() ? none
                                   : std::any_cast<const std::vector<Record>&>(found->second);
  }
  template <class Record>
  void set(std::vector<Record> records) {
    by_type_[typeid(Record)] = std::move(records);
  }

 private:
  std::map<std::type_index, std::any> by_type_{};
};

}  // namespace clew
