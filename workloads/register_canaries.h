#pragma once

#include <cstdint>
#include <mutex>
#include <string>
#include <vector>

#include "harness/capabilities/canaries.h"
#include "workloads/families.h"

namespace clew {

// The canaries of the workload `register`, and of its counters, lists and deletes.
class RegisterCanaries final : public Canaries {
 public:
  // A `large_size` of 0 means that all values are small.
  RegisterCanaries(const Families& families, bool has_cas, std::size_t large_size);

  std::vector<std::size_t> add_each_kind(const std::string& round) override;
  std::size_t add_plain(const std::string& round) override;
  std::vector<std::size_t> add_large(const std::string& round) override;
  std::vector<std::size_t> used_in(const std::string& round) const override;
  bool has_key(const std::string& key) const override;
  std::vector<Op> operations(std::size_t canary, Use use) override;

  std::vector<Op> final_reads() const;

 private:
  enum class Fate : std::uint8_t { kept, overwritten, swapped, deleted, counted, appended, large };
  struct Canary {
    std::string round{}, key{};
    Fate fate = Fate::kept;
    bool is_used = false;
  };

  std::size_t add(const std::string& round, Fate fate);
  static Op read_of(const Canary& canary);
  Op write_of(const Canary& canary);
  Op swap_after(const Op& write);

  std::vector<Fate> fates_{Fate::kept, Fate::overwritten};
  const bool has_cas_;
  const std::size_t large_size_;
  mutable std::mutex mutex_;  // Guards the rest.
  std::vector<Canary> canaries_{};
  std::int64_t values_ = 0;
};

}  // namespace clew
