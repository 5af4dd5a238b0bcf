#include "tests/subjects/raft/server.h"

#include <poll.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <random>
#include <stdexcept>
#include <string_view>
#include <utility>

namespace raft {
namespace {

constexpr int tick_ms = 10;
constexpr std::size_t most_connections = 1000;

Time wall_time() { return std::chrono::system_clock::now().time_since_epoch(); }

std::uint64_t random_number() {  // From the kernel: two starts never draw the same.
  std::random_device device;
  return std::uint64_t{device()} << 30 | device() >> 2;
}

std::string last_part(const std::string& path) { return path.substr(path.rfind('/') + 1); }

int status_of(Answer::Kind kind) {
  switch (kind) {
    case Answer::Kind::done: return 200;
    case Answer::Kind::absent: return 404;
    case Answer::Kind::differs: return 409;
    case Answer::Kind::refused: return 503;
    case Answer::Kind::unknown: return 504;
  }
  return 500;
}

std::optional<Health> tolerated_health(Bug bug) {
  switch (bug) {
    case Bug::no_failover_after_kill: return Health::refuses;
    case Bug::no_failover_after_cut: return Health::unreachable;
    case Bug::no_failover_after_pause: return Health::hangs;
    default: return std::nullopt;
  }
}

void log_line(const std::string& text) {
  const auto time = std::chrono::system_clock::now().time_since_epoch();
  const auto micros = std::chrono::duration_cast<std::chrono::microseconds>(time).count();
  const std::time_t seconds = micros / 1'000'000;
  std::tm utc{};
  std::array<char, 32> date{};
  std::strftime(date.data(), date.size(), "%FT%T", ::gmtime_r(&seconds, &utc));
  std::fprintf(stderr, "%s.%06dZ %s\n", date.data(), static_cast<int>(micros % 1'000'000),
               text.c_str());
}

// The lines by which clew knows what a node goes through.
void log_changes(const std::vector<Record>& records, Index last, Index applied) {
  for (const Record& record : records) {
    if (const auto* append = std::get_if<Append>(&record)) {
      if (append->index <= last) log_line("overwrites its log");
      last = append->index;
    } else if (const auto* snapshot = std::get_if<Snapshot>(&record)) {
      log_line(snapshot->index > applied ? "installs a snapshot" : "takes a snapshot");
      last = std::max(last, snapshot->index);
    }
  }
}

}  // namespace

void log_wrong_branch(Bug bug) { log_line("takes the wrong branch of " + std::string(id_of(bug))); }

Server::Server(const Settings& settings, const std::string& where,
               const std::filesystem::path& data)
    : settings_(settings),
      self_{settings.self, where},
      listener_(listen_on(parse_address(where.substr(where.find('=') + 1)))),
      journal_(data, settings.bug),
      replica_(settings, journal_.log(), random_number(), now()) {}

Time Server::now() const {
  return settings_.has(Bug::lease_on_wall_clock)
             ? wall_time()
             : std::chrono::steady_clock::now().time_since_epoch();
}

void Server::watch_wall_clock() {
  if (!settings_.has(Bug::waits_for_wall_clock) && !settings_.has(Bug::expires_by_wall_clock))
    return;
  const Time time = wall_time();
  if (latest_wall_time_ != Time{} && time > latest_wall_time_ + std::chrono::minutes(10) &&
      settings_.errs(Bug::expires_by_wall_clock))
    replica_.drop_values();
  latest_wall_time_ = std::max(latest_wall_time_, time);
}

bool Server::loses_by_wall_clock(const std::string& key) {
  if (!settings_.has(Bug::orders_by_wall_clock)) return false;
  const Time time = wall_time();
  Time& latest = written_at_[key];
  latest = std::max(latest, time);
  return time < latest;
}

bool Server::waits_for_wall_clock() const {
  return settings_.has(Bug::waits_for_wall_clock) && wall_time() < latest_wall_time_;
}

void Server::run(const std::atomic<bool>& stop) {
  Time ticked{};
  while (!stop) {
    watch_wall_clock();
    wait();
    if (const Time time = now(); time >= ticked + std::chrono::milliseconds(tick_ms)) {
      ticked = time;
      if (waits_for_lost_leader(time)) replica_.wait_for_leader();
      replica_.tick(time);
    }
    work();
    tell_of_leader();
  }
}

// Until somebody says something, or it is time for the next tick; then hears everybody once.
void Server::wait() {
  std::vector<pollfd> sockets{{.fd = listener_.get(), .events = POLLIN, .revents = 0}};
  std::vector<std::uint64_t> ids;
  for (const auto& [id, connection] : connections_) {
    const int events =
        POLLRDHUP | (connection.asks ? 0 : POLLIN) | (connection.out.empty() ? 0 : POLLOUT);
    sockets.push_back(
        {.fd = connection.socket.get(), .events = static_cast<short>(events), .revents = 0});
    ids.push_back(id);
  }
  for (const auto& [id, peer] : peers_)
    if (peer.socket() >= 0 && peer.wants_to_send())
      sockets.push_back({.fd = peer.socket(), .events = POLLOUT, .revents = 0});
  ::poll(sockets.data(), sockets.size(), tick_ms);

  ++turn_;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const std::size_t next = (turn_ + i) % ids.size();  // Nobody is always the first.
    if (sockets[next + 1].revents == 0) continue;
    Connection& connection = connections_.at(ids[next]);
    try {
      read_from(ids[next], connection);
    } catch (const std::runtime_error& e) {  // Nonsense.
      std::fprintf(stderr, "closes a connection: %s\n", e.what());
      connection.socket.reset();
    }
    if (!connection.socket && connection.peer && settings_.errs(Bug::no_disconnect_handling))
      throw std::runtime_error("a peer has closed its connection");
    if (!connection.socket) connections_.erase(ids[next]);
  }
  if (sockets.front().revents == 0) return;
  while (clew::Fd socket = accept_one(listener_))
    if (connections_.size() < most_connections)
      connections_[++last_connection_].socket = std::move(socket);
}

void Server::read_from(std::uint64_t id, Connection& connection) {
  if (!receive_some(connection.socket, connection.in) ||
      !send_some(connection.socket, connection.out))
    return connection.socket.reset();
  if (!connection.peer)
    if (const Introduction other = take_introduction(connection.in); other.id != 0) {
      connection.peer = true;
      if (settings_.has(Bug::no_connection_timeout)) drop_timeouts(connection.socket);
      meet(other.id, other.where);
    }
  if (connection.peer) {
    for (Message message; take_message(connection.in, message);)
      if (message.to == settings_.self &&
          !(message.kind == Message::Kind::propose && waits_for_wall_clock()))
        replica_.receive(message, now());
  } else if (!connection.asks) {
    if (const auto request = take_request(connection.in)) handle(id, connection, *request);
  }
}

void Server::handle(std::uint64_t id, Connection& connection, const HttpRequest& http) {
  constexpr std::string_view keys = "/kv/";
  if (http.path == "/status") {
    connection.out += http_answer(200, status());
    return;
  }
  if (http.path.starts_with("/state/")) {
    const std::string state = state_after(std::strtoull(last_part(http.path).c_str(), nullptr, 10));
    connection.out += http_answer(state.empty() ? 404 : 200, state);
    return;
  }
  if (http.path.starts_with("/members") || http.path.starts_with("/leader/")) {
    const std::string list = http.method == "GET" ? members() : "";
    const bool done = http.method == "GET" ? !list.empty() : change_members(http);
    connection.out += http_answer(done ? 200 : 503, list);
    return;
  }
  const bool writes = http.method == "PUT" || http.method == "DELETE";
  if (!http.path.starts_with(keys) || (http.method != "GET" && !writes)) {
    connection.out += http_answer(400, "GET, PUT or DELETE /kv/KEY, or GET /status");
    return;
  }
  if (writes && waits_for_wall_clock()) {
    connection.out += http_answer(503, "the clock went back");
    return;
  }
  Request request{.key = http.path.substr(keys.size())};
  if (writes) {
    request.kind = Request::Kind::write;
    if (http.method == "PUT") request.value = http.body;
    if (const auto old = http.query.find("old"); old != http.query.end()) request.old = old->second;
  } else if (http.query.contains("stale")) {
    request.kind = Request::Kind::stale_read;
  }
  if (writes && !http.query.contains("old") && loses_by_wall_clock(request.key)) {
    connection.out += http_answer(200, "");
    return;
  }
  connection.asks = true;
  replica_.request(id, request, now());
}

void Server::save(const Work& work) try {
  if (!settings_.has(Bug::no_persistence)) journal_.write(work.records, work.sync);
} catch (const std::runtime_error&) {
  if (!settings_.errs(Bug::ignores_write_errors)) throw;
}

void Server::work() {
  const Index applied = replica_.applied();
  const Work work = replica_.take();
  log_changes(work.records, journal_.log().last(), applied);
  save(work);
  for (const auto& [id, where] : replica_.consensus().log().members()) meet(id, where);
  for (const Message& message : work.messages)
    if (const auto peer = peers_.find(message.to); peer != peers_.end()) peer->second.send(message);
  for (auto& [id, peer] : peers_) peer.tick(now());
  for (const Answer& answer : work.answers) {
    const auto it = connections_.find(answer.client);
    if (it == connections_.end()) continue;
    it->second.asks = false;
    it->second.out += http_answer(status_of(answer.kind), answer.value);
  }
  for (auto& [id, connection] : connections_) send_some(connection.socket, connection.out);
}

// The builds that lack failover for one kind of fault tell the kinds apart with a health check.
bool Server::waits_for_lost_leader(Time time) {
  const std::optional<Health> tolerated = tolerated_health(settings_.bug);
  const NodeId leader = replica_.consensus().leader();
  const Members& members = replica_.consensus().log().members();
  if (!tolerated || leader == settings_.self || !members.contains(leader)) return false;
  const std::string& where = members.at(leader);
  return leader_health_.shows(*tolerated, parse_address(where.substr(where.find('=') + 1)), time);
}

void Server::tell_of_leader() {
  const std::pair now_known{replica_.consensus().leader(), replica_.consensus().term()};
  if (std::exchange(told_, now_known) == now_known || now_known.first == 0) return;
  const std::string what =
      replica_.consensus().leads() ? "leads" : "follows " + name_of(now_known.first);
  log_line(name_of(settings_.self) + " " + what + " in term " + std::to_string(now_known.second));
}

void Server::meet(NodeId id, const std::string& where) {
  if (id != settings_.self && !peers_.contains(id))
    peers_.emplace(id, PeerLink(where, self_, settings_.bug));
}

std::string Server::name_of(NodeId id) const {
  if (id == settings_.self) return self_.where.substr(0, self_.where.find('='));
  const auto peer = peers_.find(id);
  return peer == peers_.end() ? "" : peer->second.name();
}

std::string Server::status() const {
  const Consensus& consensus = replica_.consensus();
  return R"({"name":")" + name_of(settings_.self) + R"(","leader":")" +
         name_of(consensus.leader()) + R"(","term":)" + std::to_string(consensus.term()) +
         R"(,"commit":)" + std::to_string(consensus.commit()) + R"(,"applied":)" +
         std::to_string(replica_.applied()) + R"(,"hash":")" +
         std::to_string(replica_.store().hash()) + "\"}";
}

std::string Server::state_after(Index entry) const {
  if (entry == 0) entry = replica_.applied();
  const auto digest = replica_.digest_after(entry);
  if (!digest) return {};
  return R"({"entry":)" + std::to_string(entry) + R"(,"digest":")" + std::to_string(*digest) +
         "\"}";
}

// Empty where this node does not lead, or a change is under way.
std::string Server::members() const {
  const Consensus& consensus = replica_.consensus();
  if (!consensus.leads() || consensus.log().changed() > consensus.commit()) return {};
  std::string list;
  for (const auto& [id, where] : consensus.log().members())
    list += std::string(list.empty() ? "{" : ",") + "\"" + std::to_string(id) + R"(":{"where":")" +
            where + R"(","started":)" + (consensus.reached(id) > 0 ? "true}" : "false}");
  return list + "}";
}

bool Server::change_members(const HttpRequest& request) {
  constexpr NodeId first_later = 1000;  // Than those that the cluster began with.
  const auto id = static_cast<NodeId>(std::strtoul(last_part(request.path).c_str(), nullptr, 10));
  if (request.path.starts_with("/leader/")) return replica_.hand_over(id);
  if (request.method == "POST" && settings_.errs(Bug::add_fails)) return false;
  if (request.method == "DELETE" && settings_.errs(Bug::ignores_removals)) return true;
  Members members = replica_.consensus().log().members();
  if (request.method == "POST") {
    parse_address(std::string_view(request.body).substr(request.body.find('=') + 1));
    members[first_later + static_cast<NodeId>(replica_.consensus().log().last())] = request.body;
  } else if (members.size() == 1 || members.erase(id) == 0) {
    return false;
  }
  return replica_.change(members);
}

}  // namespace raft
