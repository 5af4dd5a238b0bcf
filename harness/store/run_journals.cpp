// These journals as the plug-ins of the first release know them.

#include "harness/store/run_journals.h"

#include <cerrno>

#include "harness/error.h"

namespace clew {

std::string cpu_wait_line(const CpuWait& wait) { return to_json(JsonFields::encode(wait)) + "\n"; }

std::vector<CpuWait> read_cpu_waits(const std::filesystem::path& file) {
  return Journal<CpuWait>{file.c_str()}.read({});
}

MemberJournal::MemberJournal(const std::filesystem::path& path) : file_(path, std::ios::app) {
  if (!file_) throw EnvironmentError(errno_text("open(" + path.string() + ")", errno));
}

bool MemberJournal::write(const SeenState& seen) {
  return static_cast<bool>(file_ << to_json(JsonFields::encode(seen)) << '\n' << std::flush);
}

std::vector<SeenState> read_member_journal(const std::filesystem::path& path) {
  return Journal<SeenState>{path.c_str()}.read({});
}

}  // namespace clew
