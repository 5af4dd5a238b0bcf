#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/clock.h"
#include "harness/net/http.h"
#include "harness/util/fd.h"

namespace clew {

struct GrpcResult {
  HttpResult::Fate fate = HttpResult::Fate::lost;
  int code = 0;           // The status of an answer; 0 is OK.
  std::string message{};  // What was answered with OK, serialized.
  std::string error{};    // The server's words for another status, or why there is no answer.
  std::vector<std::string> messages{};  // Of a stream: those that arrived whole.

  bool ok() const { return fate == HttpResult::Fate::answered && code == 0; }
};

// What a client sends on a stream.
struct GrpcRequests {
  std::vector<std::string> first{}, later{};
  Nanos delay{};  // Between the two.
};

// gRPC calls, one at a time. A call goes out at most once: unlike gRPC's own
// library this neither retries nor dials, and it has no threads.
class GrpcConnection {
 public:
  GrpcConnection(Wire wire, std::string authority);
  ~GrpcConnection();

  // `method`: "/etcdserverpb.KV/Put". A call that times out at a server which shows life is
  // cancelled, and the connection kept. After any other call without an answer, or once the server
  // has closed the connection, all calls are `not_sent`. `authorization` is that header's value.
  GrpcResult call(std::string_view method, std::string_view request, Deadline deadline,
                  std::string_view authorization = {});
  // Sends all of `requests`, and collects the responses until the deadline or the end of the
  // stream, 4 MiB at most.
  GrpcResult stream(std::string_view method, const GrpcRequests& requests, Deadline deadline,
                    std::string_view authorization = {});

 private:
  class Session;
  struct Body {
    std::string first{}, later{};
    Nanos delay{};
  };
  GrpcResult exchange(std::string_view method, Body body, bool streams, Deadline deadline,
                      std::string_view authorization);

  std::unique_ptr<Session> session_;
};

}  // namespace clew
