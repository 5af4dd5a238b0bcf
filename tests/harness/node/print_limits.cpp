// A program whose variables the tests set.

#include <array>
#include <cstdint>
#include <iostream>

extern "C" {
std::int64_t segment_bytes = 64'000'000, first_twin = 777, second_twin = 777, unset;
std::int32_t before_batch = -1, batch = 128, after_batch = -1;
std::array<char, 3> letters{'a'};
}

int main() {
  std::cout << segment_bytes << ' ' << before_batch << ' ' << batch << ' ' << after_batch;
}
