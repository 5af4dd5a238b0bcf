#include "harness/ssh/agent/agent.h"

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <deque>
#include <future>
#include <sstream>
#include <thread>

#include "harness/error.h"
#include "harness/node/clock/clock_look.h"
#include "harness/node/descriptors.h"

namespace clew {

namespace fs = std::filesystem;

namespace {

constexpr auto silence_of_the_dead = std::chrono::seconds(20);
constexpr auto answer_patience = std::chrono::seconds(20);  // For clew to take an answer.
constexpr auto last_patience = std::chrono::seconds(3);     // For calls that are under way.
constexpr int most_calls = 64;                              // At once.
constexpr std::uint64_t most_zeros = 256 << 20;             // Looked at for one answer.

Deadline in(Nanos patience) {
  return Clock::now() + std::clamp<Nanos>(patience, Nanos{0}, std::chrono::minutes(1));
}

FailureKind kind_of(const std::exception& e) {
  if (dynamic_cast<const EnvironmentError*>(&e) != nullptr) return FailureKind::environment;
  if (dynamic_cast<const UsageError*>(&e) != nullptr) return FailureKind::usage;
  return FailureKind::harness;
}

// Mounts of our own: the machine never sees a disk of ours, and the kernel removes it with the last
// of our processes. "", or why there can be no disk.
std::string prepare_for_disks() {
  if (::unshare(CLONE_NEWNS) != 0 ||
      ::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0)
    return errno_text("no mounts of its own", errno);
  if (!Fd(::open("/dev/fuse", O_RDWR | O_CLOEXEC))) return errno_text("open(/dev/fuse)", errno);
  return {};
}

}  // namespace

// A server dies with the thread that started it, whatever kills us: so that thread must stay.
class OneThread {
 public:
  OneThread() : thread_([this] { work(); }) {}
  ~OneThread() {
    {
      const std::lock_guard lock(mutex_);
      ended_ = true;
    }
    more_.notify_one();
  }

  template <class Function>
  auto run(Function function) {
    std::packaged_task<decltype(function())()> task(std::move(function));
    auto result = task.get_future();
    {
      const std::lock_guard lock(mutex_);
      tasks_.emplace_back([&task] { task(); });
    }
    more_.notify_one();
    return result.get();
  }

 private:
  void work() {
    std::unique_lock lock(mutex_);
    while (true) {
      more_.wait(lock, [this] { return ended_ || !tasks_.empty(); });
      if (tasks_.empty()) return;
      const std::function<void()> task = std::move(tasks_.front());
      tasks_.pop_front();
      lock.unlock();
      task();
      lock.lock();
    }
  }

  std::mutex mutex_;
  std::condition_variable more_;
  std::deque<std::function<void()>> tasks_;
  bool ended_ = false;
  std::jthread thread_;
};

Agent::Agent(fs::path folder, const std::string& connection)
    : folder_(std::move(folder)),
      connection_(connection),
      no_disk_(prepare_for_disks()),
      spawner_(std::make_unique<OneThread>()) {
  fs::create_directories(folder_ / "data");
  machine_ = std::make_unique<LocalMachine>(LocalMachine::Setting{
      .name = "this machine", .folder = folder_, .spawn = [this](const SpawnOptions& asked) {
        SpawnOptions options = asked;
        options.die_with_thread = true;
        std::unique_lock lock(mutex_);
        FuseDisk* const mounted = disk_.get();
        lock.unlock();
        return spawner_->run([&] {
          return mounted != nullptr ? mounted->spawn(options)
                                    : std::make_shared<const Process>(options);
        });
      }});
  answer_machine();
  answer_faults();
  answer_files();
  answer_disk();
}

Agent::~Agent() = default;

template <class C, class Function>
void Agent::on(Function function) {
  answers_.at(C::number) = [function](WireReader& reader) {
    const auto arguments = [&]<class... A>(std::tuple<A...>*) {
      return std::tuple<A...>{reader.get<A>()...};  // Braces keep the order.
    }(static_cast<typename C::Arguments*>(nullptr));
    reader.end();
    WireWriter writer;
    if constexpr (std::is_void_v<typename C::Result>) {
      std::apply(function, arguments);
    } else {
      writer.put(typename C::Result(std::apply(function, arguments)));
    }
    return writer.take();
  };
}

void Agent::answer_machine() {
  LocalMachine& machine = *machine_;
  on<calls::Info>([this] { return info(); });
  on<calls::Wipe>([&machine] { machine.wipe(); });
  on<calls::Start>([&machine](const std::string& service, const Command& command) {
    machine.start(service, command);
  });
  on<calls::Services>([&machine] { return machine.services(); });
  on<calls::Signal>(
      [&machine](const std::string& service, int number) { machine.signal(service, number); });
  on<calls::SignalFirst>([&machine](const std::string& service, int number) {
    machine.signal_first(service, number);
  });
  on<calls::Status>([&machine](const std::string& service) { return machine.status(service); });
  on<calls::Await>([&machine](const std::string& service, Life wanted, Nanos patience) {
    return machine.await(service, wanted, in(patience));
  });
}

void Agent::answer_faults() {
  LocalMachine& machine = *machine_;
  on<calls::BendClocks>([&machine](const ClockCourse& course, Nanos patience) {
    machine.bend_clocks(course, in(patience));
  });
  on<calls::StraightenClocks>(
      [&machine](Nanos patience) { machine.straighten_clocks(in(patience)); });
  on<calls::ClocksOf>(
      [&machine](const std::string& service) { return machine.clocks_of(service); });
  on<calls::LimitMemory>([&machine](const std::string& service, std::int64_t room) {
    machine.limit_memory(service, room);
  });
  on<calls::LiftMemoryLimit>(
      [&machine](const std::string& service) { machine.lift_memory_limit(service); });
  on<calls::MemoryOf>(
      [&machine](const std::string& service) { return machine.memory_of(service); });
  on<calls::DoDamage>([&machine](const std::string& which, double share, std::uint64_t seed) {
    return machine.damage(which, share, seed);
  });
  on<calls::Mend>([&machine](const Machine::Damage& damage) { return machine.mend(damage); });
  on<calls::Peers>([this](const std::vector<Peer>& peers, const std::vector<std::uint16_t>& never,
                          std::uint64_t seed) {
    auto made = std::make_unique<PeerLinks>(peers, never, seed);
    const std::lock_guard lock(mutex_);
    links_ = std::move(made);
  });
  on<calls::SetLinks>([this](const std::vector<PeerLink>& wanted) { links().set(wanted); });
  on<calls::CountFrames>([this] { return links().counts(); });
  on<calls::LetGo>(
      [this](int peer, bool in, std::uint64_t frames) { return links().let_go(peer, in, frames); });
  // Cuts last only as long as clew is heard of.
  on<calls::Beat>([this] {
    PeerLinks* cuts = nullptr;
    {
      const std::lock_guard lock(mutex_);
      cuts = links_.get();
    }
    if (cuts != nullptr) cuts->renew();
    return Nanos(std::chrono::system_clock::now().time_since_epoch());
  });
}

void Agent::answer_files() {
  on<calls::Write>([this](const std::string& file, std::uint64_t at, const std::string& bytes) {
    const fs::path path = folder_ / file;
    std::error_code ignored;
    fs::create_directories(path.parent_path(), ignored);
    const Fd to = open_or_throw(path, O_WRONLY | O_CREAT | (at == 0 ? O_TRUNC : 0));
    std::size_t written = 0;
    while (written < bytes.size()) {
      const ssize_t put = ::pwrite(to.get(), bytes.data() + written, bytes.size() - written,
                                   static_cast<off_t>(at + written));
      if (put < 0 && errno != EINTR)
        throw EnvironmentError(errno_text("write(" + path.string() + ")", errno));
      written += static_cast<std::size_t>(std::max<ssize_t>(put, 0));
    }
  });
  on<calls::MakeProgram>([this](const std::string& file) {
    if (::chmod((folder_ / file).c_str(), 0755) != 0)
      throw EnvironmentError(errno_text("chmod(" + file + ")", errno));
  });
  on<calls::Read>([this](const std::string& file, std::uint64_t from, std::uint64_t most) {
    return machine_->read(file, from, std::min<std::uint64_t>(most, file_piece));
  });
  on<calls::Fetch>([this](const std::string& file, std::uint64_t from) {
    FilePiece piece{.bytes = machine_->read(file, from, file_piece)};
    std::uint64_t at = from + piece.bytes.size();
    const std::size_t end = piece.bytes.find_last_not_of('\0') + 1;
    piece.zeros = piece.bytes.size() - end;
    piece.bytes.resize(end);
    while (piece.zeros > 0 && piece.zeros < most_zeros) {
      const std::string next = machine_->read(file, at, file_piece);
      const std::size_t zeros = std::min(next.find_first_not_of('\0'), next.size());
      at += zeros;
      piece.zeros += zeros;
      if (next.empty() || zeros < next.size()) break;
    }
    return piece;
  });
  on<calls::SizeOf>([this](const std::string& file) { return machine_->size_of(file); });
  on<calls::List>([this](const std::string& file) {
    std::vector<FileEntry> found;
    const fs::path top = folder_ / file;
    if (!fs::exists(top)) return found;
    found.push_back({.folder = fs::is_directory(top), .size = machine_->size_of(file)});
    if (!found.front().folder) return found;
    for (const auto& entry : fs::recursive_directory_iterator(top)) {
      if (!entry.is_directory() && !entry.is_regular_file()) continue;
      found.push_back({.path = fs::relative(entry.path(), top).string(),
                       .folder = entry.is_directory(),
                       .size = entry.is_regular_file() ? entry.file_size() : 0});
    }
    return found;
  });
}

void Agent::answer_disk() {
  on<calls::MountDisk>([this] {
    if (!no_disk_.empty()) throw EnvironmentError(no_disk_);
    fs::create_directories(folder_ / "disk");
    auto made =
        std::make_unique<FuseDisk>(folder_ / "disk", folder_ / "data", folder_ / "disk.log");
    const std::lock_guard lock(mutex_);
    disk_ = std::move(made);
  });
  on<calls::AskDisk>([this](const std::string& request) { return disk().ask(request); });
  on<calls::NextFsync>([this] { return disk().next_fsync(); });
  on<calls::ResumeFsync>([this](const std::string& number) { disk().resume_fsync(number); });
}

FuseDisk& Agent::disk() {
  const std::lock_guard lock(mutex_);
  if (disk_ == nullptr) throw HarnessError("no disk was mounted");
  return *disk_;
}

AgentInfo Agent::info() const {
  utsname name{};
  ::uname(&name);
  struct statvfs disk {};
  ::statvfs(folder_.c_str(), &disk);
  AgentInfo info{.folder = folder_.string(),
                 .root = ::geteuid() == 0,
                 .kernel = std::string(name.sysname) + " " + name.release + " " + name.machine,
                 .room = std::uint64_t{disk.f_bavail} * disk.f_frsize,
                 .no_clocks = why_clocks_cannot_be_bent(),
                 .no_cuts = why_packets_cannot_be_filtered(),
                 .no_queue = why_packets_cannot_be_queued(),
                 .no_disk = no_disk_};
  std::string port;
  std::istringstream(connection_) >> info.clients >> port >> info.address >> info.port;
  return info;
}

PeerLinks& Agent::links() {
  const std::lock_guard lock(mutex_);
  if (links_ == nullptr) throw HarnessError("no peers were given to cut off");
  return *links_;
}

Frame Agent::answer(const Frame& call) {
  Frame answer{.id = call.id, .kind = FrameKind::result};
  try {
    WireReader reader(call.content);
    const auto number = reader.get<std::uint8_t>();
    if (call.kind != FrameKind::call || number >= answers_.size() || !answers_[number])
      throw WireError("there is no such call");
    answer.content = answers_[number](reader);
  } catch (const std::exception& e) {
    WireWriter writer;
    writer.put(kind_of(e));
    writer.put(std::string(e.what()));
    answer.kind = FrameKind::failure;
    answer.content = writer.take();
  }
  return answer;
}

// Each in a thread of its own: one that waits for a server must not keep others from killing it.
void Agent::answer_aside(Frame call, FrameWriter& writer) {
  {
    std::unique_lock lock(mutex_);
    idle_.wait(lock, [this] { return busy_ < most_calls; });
    ++busy_;
  }
  std::thread([this, &writer, call = std::move(call)] {
    writer.write(answer(call), in(answer_patience));
    const std::lock_guard lock(mutex_);
    --busy_;
    idle_.notify_all();
  }).detach();
}

void Agent::serve(int in_fd, int out_fd, int stop) {
  FrameWriter writer(out_fd);
  FrameReader reader;
  std::vector<char> buffer(file_piece);
  Deadline heard = Clock::now();
  while (Clock::now() < heard + silence_of_the_dead) {
    std::array<pollfd, 2> waiting{pollfd{in_fd, POLLIN, 0}, pollfd{stop, POLLIN, 0}};
    if (::poll(waiting.data(), waiting.size(), 1000) <= 0) continue;
    if (waiting[1].revents != 0) break;
    const ssize_t got = ::read(in_fd, buffer.data(), buffer.size());
    if (got < 0 && (errno == EINTR || errno == EAGAIN)) continue;
    if (got <= 0) break;
    heard = Clock::now();
    reader.add({buffer.data(), static_cast<std::size_t>(got)});
    try {
      while (auto call = reader.next()) answer_aside(std::move(*call), writer);
    } catch (const WireError&) { break; }
  }
  std::unique_lock lock(mutex_);
  if (!idle_.wait_for(lock, last_patience, [this] { return busy_ == 0; }))
    std::_Exit(1);  // Who watches us clears away.
}

}  // namespace clew
