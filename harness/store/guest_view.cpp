#include "harness/store/guest_view.h"

#include <algorithm>
#include <filesystem>

namespace clew {
namespace {

constexpr std::string_view path_ends = "/ \t\r\n\"'`:;,=()[]{}<>|&@";

// Also behind a short option, as in -I/path.
bool may_precede_path(std::string_view text) {
  const std::string_view word = text.substr(text.find_last_of(path_ends.substr(1)) + 1);
  return word.empty() || word == "//" || (word.size() == 2 && word.front() == '-');
}

bool starts_with_place(std::string_view text, const std::string& host) {
  if (!text.starts_with(host)) return false;
  if (text.size() == host.size()) return true;
  if (text[host.size()] != '/') return path_ends.find(text[host.size()]) != path_ends.npos;
  if (host.rfind('/') != 0) return true;
  // With a project in /app, "/app/users" may as well be a key or a route.
  const std::string_view entry = text.substr(0, text.find_first_of(path_ends, host.size() + 1));
  std::error_code error;
  return entry.ends_with('*') || std::filesystem::exists(entry, error);
}

}  // namespace

std::string GuestView::for_guests(std::string_view text) const {
  std::string out;
  while (!text.empty()) {
    const Place* longest = nullptr;
    for (const Place& place : places)
      if (starts_with_place(text, place.host) &&
          (longest == nullptr || place.host.size() > longest->host.size()))
        longest = &place;
    if (longest == nullptr || !may_precede_path(out)) {
      out += text.front();
      text.remove_prefix(1);
      continue;
    }
    out += longest->guest;
    text.remove_prefix(longest->host.size());
    while (text.starts_with("/./")) text.remove_prefix(2);
  }
  return out;
}

std::string GuestView::host_path(const std::string& guest_path) const {
  const std::string mirror = mirror_of(guest_path);
  const auto place =
      std::ranges::find(places, mirror, [](const Place& it) { return mirror_of(it.guest); });
  if (mirror.empty() || place == places.end()) return guest_path;
  std::filesystem::path host = place->host, guest = place->guest;
  for (; !is_at_or_below(guest_path, guest.native()); guest = guest.parent_path())
    host = host.parent_path();
  return (host == "/" ? "" : host.native()) + guest_path.substr(guest.native().size());
}

}  // namespace clew
