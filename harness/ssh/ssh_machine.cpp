#include "harness/ssh/ssh_machine.h"

#include <sys/utsname.h>

#include <algorithm>
#include <array>
#include <fstream>

#include "harness/capabilities/simulated_faults.h"
#include "harness/error.h"
#include "harness/node/disk/fuse_disk.h"
#include "harness/util/text.h"

namespace clew {

namespace fs = std::filesystem;

namespace {

constexpr Nanos await_slice = std::chrono::seconds(1);
constexpr int most_pieces = 64;  // Of a log, in one go.

// What a machine has by itself; /usr/local is its owner's.
bool is_of_system(const std::string& path) {
  static constexpr std::array folders{"/usr/", "/bin/",  "/sbin/", "/lib", "/etc/",
                                      "/dev/", "/proc/", "/sys/",  "/run/"};
  return !path.starts_with("/usr/local/") &&
         std::any_of(folders.begin(), folders.end(),
                     [&](const char* folder) { return path.starts_with(folder); });
}

// Where in "--name=/path" the path begins.
std::size_t path_in(const std::string& word) {
  const std::size_t equals = word.starts_with('/') ? std::string::npos : word.find("=/");
  return equals == std::string::npos ? 0 : equals + 1;
}

// "LD_LIBRARY_PATH=/a:/b" as its name and its folders.
std::pair<std::string, std::vector<std::string>> folders_in(const std::string& variable) {
  const std::size_t equals = variable.find('=');
  const std::string name = variable.substr(0, equals);
  if (equals == std::string::npos || !name.ends_with("PATH") || name == "PATH") return {name, {}};
  return {name, split_by(variable.substr(equals + 1), ":")};
}

bool has_our_processor(const AgentInfo& info) {
  utsname ours{};
  ::uname(&ours);
  return info.kernel.ends_with(ours.machine);
}

class SshDisk final : public ServedDisk {
 public:
  explicit SshDisk(AgentLink& agent) : agent_(agent) {}
  ~SshDisk() override { end_watch(); }

  std::string ask(const std::string& request) override {
    return agent_.call<calls::AskDisk>(request);
  }
  std::string next_fsync() override { return agent_.call<calls::NextFsync>(); }
  void resume_fsync(const std::string& number) override { agent_.call<calls::ResumeFsync>(number); }

 private:
  AgentLink& agent_;
};

}  // namespace

std::string why_not(Need need, const AgentInfo& info) {
  if (need == Need::lossy_disks && !has_our_processor(info))
    return "clew-disk is built for this machine's processor only";
  if (need == Need::pipe_logs) return "servers of other machines print into files";
  if (need == Need::reset_connections || need == Need::unused_addresses)
    return "that needs the local lab's switch";
  if (need == Need::stall_threads || need == Need::single_connections) return only_simulated;
  const bool shapes = need == Need::hold_links || need == Need::shape_links;
  const std::string why = need == Need::cut_links     ? info.no_cuts
                          : need == Need::bend_clocks ? info.no_clocks
                          : need == Need::lossy_disks ? info.no_disk
                          : shapes                    ? info.no_queue
                                                      : "";
  return why.empty() || info.root ? why : why + "; log in as root, or allow sudo -n";
}

SshMachine::SshMachine(const SshNode& node, const SshAccess& access, fs::path kept,
                       Deadline deadline)
    : kept_(std::move(kept)),
      channel_(node, access, deadline),
      agent_(std::make_unique<AgentLink>(node.name, channel_.take_end(),
                                         [this] { return channel_.trouble(); })),
      info_(agent_->call<calls::Info>()) {}

// ---- Files ----

void SshMachine::put(const std::string& file, std::string_view text) {
  std::uint64_t at = 0;
  do {
    const std::string_view piece = text.substr(at, file_piece);
    agent_->call<calls::Write>(file, at, std::string(piece));
    at += piece.size();
  } while (at < text.size());
}

std::string SshMachine::read(const std::string& file, std::uint64_t from, std::size_t most) const {
  std::string text;
  while (text.size() < most) {
    const std::string piece =
        agent_->call<calls::Read>(file, from + text.size(), most - text.size());
    if (piece.empty()) break;
    text += piece;
  }
  return text;
}

std::uint64_t SshMachine::size_of(const std::string& file) const {
  return agent_->call<calls::SizeOf>(file);
}

void SshMachine::fetch(const std::string& file, const fs::path& to) const {
  for (const FileEntry& entry : agent_->call<calls::List>(file)) {
    const fs::path here = entry.path.empty() ? to : to / entry.path;
    if (entry.folder) {
      fs::create_directories(here);
      continue;
    }
    std::ofstream out(here, std::ios::binary);
    const std::string there = entry.path.empty() ? file : file + "/" + entry.path;
    std::uint64_t at = 0;
    while (at < entry.size && out) {
      const FilePiece piece = agent_->call<calls::Fetch>(there, at);
      if (piece.bytes.empty() && piece.zeros == 0) break;  // It has become shorter.
      out.write(piece.bytes.data(), static_cast<std::streamsize>(piece.bytes.size()));
      at += piece.bytes.size() + piece.zeros;
      out.seekp(static_cast<std::streamoff>(at));
    }
    out.close();
    if (!out) throw EnvironmentError(errno_text("cannot write " + here.string(), errno));
    fs::resize_file(here, at);  // It may end with zeros.
  }
}

void SshMachine::wipe() {
  agent_->call<calls::Wipe>();
  if (disk_) disk_->flush();  // Or a power loss brought it back.
}

void SshMachine::mount_disk() {
  const fs::path program = FuseDisk::program();
  if (program.empty()) throw EnvironmentError(FuseDisk::why_not());
  send_file(program, "clew-disk");
  agent_->call<calls::MountDisk>();
  disk_ = std::make_unique<SshDisk>(*agent_);
}

void SshMachine::send_file(const fs::path& local, const std::string& to) {
  std::ifstream in(local, std::ios::binary);
  std::string piece(file_piece, '\0');
  std::uint64_t at = 0;
  do {
    in.read(piece.data(), static_cast<std::streamsize>(piece.size()));
    const auto got = static_cast<std::size_t>(in.gcount());
    agent_->call<calls::Write>(to, at, piece.substr(0, got));
    at += got;
  } while (in);
  if (!in.eof()) throw EnvironmentError(errno_text("cannot read " + local.string(), errno));
  if ((fs::status(local).permissions() & fs::perms::owner_exec) != fs::perms::none)
    agent_->call<calls::MakeProgram>(to);
}

fs::path SshMachine::bring(const fs::path& local) {
  const std::lock_guard lock(bringing_);
  if (const auto known = brought_.find(local); known != brought_.end()) return known->second;
  const std::string to =
      "brought/" + std::to_string(brought_.size() + 1) + "/" + local.filename().string();
  if (fs::is_directory(local)) {
    for (const auto& entry : fs::recursive_directory_iterator(local))
      if (fs::is_regular_file(entry.path()))  // Also behind a link.
        send_file(entry.path(), to + "/" + entry.path().lexically_relative(local).string());
  } else {
    send_file(local, to);
  }
  return brought_[local] = folder() / to;
}

bool SshMachine::is_local(const std::string& path) const {
  std::error_code ignored;
  return path.starts_with('/') && !path.starts_with(info_.folder) && !is_of_system(path) &&
         fs::exists(path, ignored);
}

std::vector<fs::path> SshMachine::needed_by(const Command& command) const {
  std::vector<fs::path> needed;
  const bool is_installed = is_local(command.installation);
  if (is_installed) needed.push_back(command.installation);
  const auto is_missing = [&](const std::string& path) {
    return is_local(path) && !(is_installed && path.starts_with(command.installation.string()));
  };
  for (const std::string& word : command.argv) {
    const std::string path = word.substr(path_in(word));
    if (is_missing(path) && fs::is_regular_file(path)) needed.emplace_back(path);
  }
  for (const std::string& variable : command.env)
    for (const std::string& folder : folders_in(variable).second)
      if (is_missing(folder)) needed.emplace_back(folder);
  return needed;
}

// ---- Server processes ----

void SshMachine::start(const std::string& service, const Command& command) {
  if (!command.variables.empty())
    throw EnvironmentError("cannot set " + command.variables.front().symbol +
                           " over SSH; leave it out, or test in the local lab");
  if (before_start_) before_start_(command);
  const std::vector<fs::path> needed = needed_by(command);
  const auto there = [&](const std::string& path) {
    if (std::find(needed.begin(), needed.end(), path) != needed.end()) return bring(path).string();
    if (!is_local(command.installation)) return path;
    return replace_all(path, command.installation.string(), bring(command.installation).string());
  };
  Command theirs{.user = command.user};
  for (const std::string& word : command.argv) {
    const std::size_t at = path_in(word);
    theirs.argv.push_back(word.substr(0, at) + there(word.substr(at)));
  }
  for (const std::string& variable : command.env) {
    const auto [name, folders] = folders_in(variable);
    std::string list;
    for (const std::string& folder : folders) list += (list.empty() ? "" : ":") + there(folder);
    theirs.env.push_back(folders.empty() ? variable : name + "=" + list);
  }
  agent_->call<calls::Start>(service, theirs);
}

std::vector<std::string> SshMachine::services() const { return agent_->call<calls::Services>(); }

void SshMachine::signal(const std::string& service, int signal_number) {
  agent_->call<calls::Signal>(service, signal_number);
}

void SshMachine::signal_first(const std::string& service, int signal_number) {
  agent_->call<calls::SignalFirst>(service, signal_number);
}

ProcessStatus SshMachine::status(const std::string& service) const {
  return agent_->call<calls::Status>(service);
}

bool SshMachine::await(const std::string& service, Life wanted, Deadline deadline) const {
  while (true) {
    if (agent_->call<calls::Await>(service, wanted, std::min(left(deadline), await_slice)))
      return true;
    if (left(deadline) == Nanos{0}) return false;
  }
}

fs::path SshMachine::kept_log(const std::string& service) const { return kept_ / log_of(service); }

void SshMachine::copy_logs() {
  const std::lock_guard lock(copying_);
  for (const std::string& service : services()) {
    std::uint64_t& at = copied_[service];
    std::ofstream out(kept_log(service), std::ios::binary | std::ios::app);
    for (int i = 0; i < most_pieces; ++i) {
      const std::string piece = agent_->call<calls::Read>(log_of(service), at, file_piece);
      out.write(piece.data(), static_cast<std::streamsize>(piece.size()));
      at += piece.size();
      if (piece.size() < file_piece) break;
    }
    if (!out.flush())
      throw EnvironmentError(errno_text("cannot write " + kept_log(service).string(), errno));
  }
}

// ---- What goes wrong ----

void SshMachine::bend_clocks(const ClockCourse& course, Deadline deadline) {
  agent_->call<calls::BendClocks>(course, left(deadline));
}

void SshMachine::straighten_clocks(Deadline deadline) {
  agent_->call<calls::StraightenClocks>(left(deadline));
}

std::optional<ClockOffsets> SshMachine::clocks_of(const std::string& service) const {
  return agent_->call<calls::ClocksOf>(service);
}

void SshMachine::limit_memory(const std::string& service, std::int64_t room) {
  agent_->call<calls::LimitMemory>(service, room);
}

void SshMachine::lift_memory_limit(const std::string& service) {
  agent_->call<calls::LiftMemoryLimit>(service);
}

std::optional<MemoryUse> SshMachine::memory_of(const std::string& service) const {
  return agent_->call<calls::MemoryOf>(service);
}

Machine::Damage SshMachine::damage(const std::string& which, double share, std::uint64_t seed) {
  return agent_->call<calls::DoDamage>(which, share, seed);
}

bool SshMachine::mend(const Damage& damage) { return agent_->call<calls::Mend>(damage); }

}  // namespace clew
