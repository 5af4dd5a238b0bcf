#pragma once

#include <cstdint>
#include <filesystem>
#include <string_view>

#include "harness/util/fd.h"

namespace clew {

// A compressed run has its recording (the history, the journals of the replicas, and nodes/) in one
// archive. All else, such as run.json, results.json and the reports, stays as it is.
inline constexpr const char* recording_archive = "recording.tar.gz";

// Whether a name in a run's folder is that of the archive, or of a temporary form of it.
bool is_archive_name(std::string_view name);

// Whoever writes or reads a run holds its shared lock. It waits for a compression to end.
Fd lock_run_shared(const std::filesystem::path& folder);
// An empty Fd if the run is in use.
Fd try_lock_run_exclusive(const std::filesystem::path& folder);

// Whether compress_run() has something to do.
bool has_uncompressed_recording(const std::filesystem::path& folder);
// What the folder would take after compress_run(). Writes nothing.
std::uint64_t bytes_if_compressed(const std::filesystem::path& folder);
// Needs the exclusive lock. A file is removed only after the complete archive is on the disk and
// has been compared with it, so an interruption loses nothing. Throws EnvironmentError, UsageError.
void compress_run(const std::filesystem::path& folder);

// Makes a run readable and keeps it from being pruned, until the program ends or has opened several
// others. A compressed run is unpacked for that time. Returns `folder`, or a temporary copy of a
// compressed run that is read-only. Throws EnvironmentError, UsageError.
std::filesystem::path open_run_folder(const std::filesystem::path& folder);

}  // namespace clew
