#include "harness/checks/backtrace.h"

#include <algorithm>
#include <array>
#include <optional>
#include <vector>

#include "harness/util/text.h"

namespace clew {
namespace {

struct NativeFrame {
  std::string function{};  // Empty without a symbol.
  bool is_in_libc = false;
};

// "/bin/server(append+0x1f)[0x55c8]" of glibc, or "    @  0x55c8  append()" of glog and Abseil.
std::optional<NativeFrame> native_frame(const std::string& line) {
  if (const std::size_t close = line.rfind(")[0x"); close != line.npos) {
    const std::size_t name = line.rfind('(', close) + 1;
    const auto is_in = [&](const char* library) { return line.find(library) < name; };
    return NativeFrame{line.substr(name, line.find_first_of("+)", name) - name),
                       is_in("/libc.so") || is_in("/libpthread.so") || is_in("/libstdc++.so")};
  }
  if (!line.starts_with("    @ ")) return std::nullopt;
  const std::string call = line.substr(0, line.find('('));
  const std::string name = call.substr(call.rfind(' ') + 1);
  return NativeFrame{name, name.empty() || name == "abort" || name == "raise" || name == "gsignal"};
}

bool only_reports(const std::string& function) {
  return std::ranges::any_of(std::array{"assert", "panic", "logmessage"}, [&](const char* word) {
    return ascii_lower(function).find(word) != std::string::npos;
  });
}

}  // namespace

std::string top_frames(std::span<const std::string> lines) {
  constexpr std::ptrdiff_t most_handler_frames = 5;
  std::vector<NativeFrame> frames;
  bool is_in_trace = false;
  for (const std::string& line : lines) {
    const std::optional<NativeFrame> frame = native_frame(line);
    if (frame && !is_in_trace) frames.clear();
    if (frame) frames.push_back(*frame);
    is_in_trace = frame.has_value();
  }
  // The C library is also at the bottom of every stack.
  while (!frames.empty() && (frames.back().is_in_libc || frames.back().function.empty() ||
                             frames.back().function == "_start"))
    frames.pop_back();
  auto frame = std::ranges::find(frames, true, &NativeFrame::is_in_libc);
  if (frame == frames.end() || frame - frames.begin() > most_handler_frames) frame = frames.begin();
  std::vector<std::string> names;
  for (; frame != frames.end() && names.size() < 2; ++frame)
    if (!frame->is_in_libc && !frame->function.empty() && !only_reports(frame->function))
      names.push_back(frame->function);
  return join(names, " from ");
}

}  // namespace clew
