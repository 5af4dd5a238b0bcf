#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cli/voice.h"
#include "harness/clock.h"

namespace clew {

struct OutputTimeouts {
  Nanos open = std::chrono::seconds(10);  // For a reader to open a FIFO.
  Nanos stall = std::chrono::minutes(5);  // For a reader or a device to accept more data.
};

// Writes the next bytes of an output. Throws EnvironmentError.
using OutputSink = std::function<void(std::string_view)>;

// Writes to a path that the user named. Symlinks are followed, dangling ones too. A regular file is
// replaced atomically and keeps its mode; a device, a FIFO or an open descriptor (/dev/stdout,
// /dev/fd/63) is written into. Throws EnvironmentError, and never raises SIGPIPE.
// Files in a run folder take write_file_atomically(), which follows no symlink.
void write_named_file(const std::filesystem::path& path,
                      const std::function<void(const OutputSink&)>& produce,
                      const OutputTimeouts& timeouts = {});
void write_named_file(const std::filesystem::path& path, std::string_view text,
                      const OutputTimeouts& timeouts = {});
// The same, but a regular file is appended to.
void append_to_named_file(const std::filesystem::path& path, std::string_view text);

// Whether printing to stdout would add to the file at `path`.
bool is_standard_output(const std::filesystem::path& path);

// write_named_file(), except that "-" is standard output.
void write_output(const std::string& output, const std::string& text);
// The same for many small pieces, which it gathers.
void write_output(const std::string& output, const std::function<void(const OutputSink&)>& produce);

// One line on stderr, if anything was lost on the way from `input`.
void tell_lost(const std::string& input, const std::vector<std::string>& lost, const Voice& voice);

// Of a file that ends inside its last event.
inline constexpr const char* lost_by_cut = "the last event, which the file ends inside of";

}  // namespace clew
