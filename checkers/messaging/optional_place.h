#pragma once

namespace clew::messaging {

// An optional offset or index in half the size of std::optional: -1 stands for none.
template <class Integer>
class OptionalPlace {
 public:
  OptionalPlace() = default;
  OptionalPlace(Integer place) : place_(place) {}

  explicit operator bool() const { return place_ != none; }
  Integer operator*() const { return place_; }
  Integer value_or(Integer other) const { return *this ? place_ : other; }

 private:
  static constexpr auto none = static_cast<Integer>(-1);
  Integer place_ = none;
};

}  // namespace clew::messaging
