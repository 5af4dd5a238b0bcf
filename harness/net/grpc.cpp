#include "harness/net/grpc.h"

#include <nghttp2/nghttp2.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <utility>

#include "harness/net/byte_stream.h"
#include "harness/util/check.h"

namespace clew {
namespace {

constexpr std::int32_t largest_answer = 4 << 20;
// It is renewed when half of it is used, so no answer has to wait for that.
constexpr std::int32_t flow_window = 2 * largest_answer;
constexpr std::size_t prefix_size = 5;  // Of a message: whether it is compressed, and its length.

std::string message_prefix(std::size_t length) {
  const std::string bytes = little_endian(length, prefix_size);
  return {bytes.rbegin(), bytes.rend()};
}

std::string framed_messages(const std::vector<std::string>& messages) {
  std::string bytes;
  for (const std::string& message : messages) bytes += message_prefix(message.size()) + message;
  return bytes;
}

std::vector<std::string> whole_messages(std::string_view bytes) {
  std::vector<std::string> messages;
  while (bytes.size() >= prefix_size && bytes[0] == 0) {
    std::size_t length = 0;
    for (const char byte : bytes.substr(0, prefix_size))
      length = length << 8 | static_cast<unsigned char>(byte);
    if (bytes.size() - prefix_size < length) break;
    messages.emplace_back(bytes.substr(prefix_size, length));
    bytes.remove_prefix(prefix_size + length);
  }
  return messages;
}

std::string_view as_chars(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

// nghttp2 copies both, and changes neither.
nghttp2_nv header_field(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

void need_success(ssize_t code) {
  if (code < 0)
    throw ByteStream::Broken{std::string("HTTP/2: ") + nghttp2_strerror(static_cast<int>(code))};
}

}  // namespace

class GrpcConnection::Session {
 public:
  Session(Wire wire, std::string authority)
      : stream_(std::move(wire)), authority_(std::move(authority)) {
    nghttp2_session_callbacks* callbacks = nullptr;
    const int made = nghttp2_session_callbacks_new(&callbacks);
    CLEW_CHECK(made == 0);
    nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_close);
    nghttp2_session_client_new(&http2_, callbacks, &call_);
    nghttp2_session_callbacks_del(callbacks);
    CLEW_CHECK(http2_ != nullptr);
    const std::array<nghttp2_settings_entry, 2> settings{
        {{NGHTTP2_SETTINGS_ENABLE_PUSH, 0}, {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, flow_window}}};
    nghttp2_submit_settings(http2_, NGHTTP2_FLAG_NONE, settings.data(), settings.size());
    nghttp2_session_set_local_window_size(http2_, NGHTTP2_FLAG_NONE, 0, flow_window);
  }
  ~Session() { nghttp2_session_del(http2_); }
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  GrpcResult call(std::string_view method, Body body, bool streams, Deadline deadline,
                  std::string_view authorization) {
    const std::size_t sent_before = stream_.sent();
    try {
      while (!stream_.quiet()) receive(deadline);  // A ping, or the server's goodbye.
      const Nanos delay = body.delay;
      submit(method, std::move(body), authorization);
      if (call_.withheld > 0) send_first_part(delay, deadline);
      while (!call_.closed) {
        // Answers to pings go with the next request: a frame less for each call.
        if (call_.sent < call_.request.size()) send(deadline);
        receive(deadline);
        call_.heard = true;
      }
      return answer(streams);
    } catch (const ByteStream::Broken& broken) {
      const bool sent = stream_.sent() != sent_before;
      usable_ = sent && left(deadline) == Nanos{0} && cancel();
      return {.fate = sent ? HttpResult::Fate::lost : HttpResult::Fate::not_sent,
              .error = broken.why};
    }
  }

  bool is_usable() const { return usable_; }
  std::string_view received() const { return call_.answer; }

 private:
  struct Call {
    std::string request{};
    std::int32_t stream = 0;
    std::size_t sent = 0, withheld = 0;  // Bytes at the start and at the end of the request.
    std::string answer{}, error{};
    std::optional<int> status{};
    bool heard = false;  // The server has sent something since: gRPC pings whoever asks it.
    bool closed = false;
  };

  void submit(std::string_view method, Body body, std::string_view authorization) {
    if (nghttp2_session_check_request_allowed(http2_) == 0)
      throw ByteStream::Broken{"the server takes no more requests"};
    call_ = {.request = std::move(body.first) + body.later, .withheld = body.later.size()};
    const std::array fields{header_field(":method", "POST"),
                            header_field(":scheme", stream_.wire().uses_tls() ? "https" : "http"),
                            header_field(":path", method),
                            header_field(":authority", authority_),
                            header_field("content-type", "application/grpc"),
                            header_field("te", "trailers"),
                            header_field("authorization", authorization)};
    const std::size_t count = fields.size() - (authorization.empty() ? 1 : 0);
    const nghttp2_data_provider data{.source = {}, .read_callback = on_room};
    call_.stream = nghttp2_submit_request(http2_, nullptr, fields.data(), count, &data, nullptr);
    need_success(call_.stream);
  }

  void send_first_part(Nanos delay, Deadline deadline) {
    send(deadline);
    const Deadline end = std::min(deadline, Clock::now() + delay);
    try {
      for (; !call_.closed; call_.heard = true) receive(end);
    } catch (const ByteStream::Broken&) {
      if (left(end) > Nanos{0}) throw;
    }
    call_.withheld = 0;
    nghttp2_session_resume_data(http2_, call_.stream);  // It fails if nothing was deferred yet.
  }

  // Whether the connection can be kept. If all who wait for a leader dialled again and again, that
  // would take the processors from its election. nghttp2 drops what still comes on a closed stream.
  bool cancel() try {
    if (!usable_ || !call_.heard || call_.closed || call_.sent < call_.request.size()) return false;
    need_success(
        nghttp2_submit_rst_stream(http2_, NGHTTP2_FLAG_NONE, call_.stream, NGHTTP2_CANCEL));
    send(Clock::now());
    return call_.closed;
  } catch (const ByteStream::Broken&) { return false; }

  void send(Deadline deadline) {
    std::string frames;
    const std::uint8_t* bytes = nullptr;
    while (const ssize_t size = nghttp2_session_mem_send(http2_, &bytes)) {
      need_success(size);
      frames += as_chars(bytes, static_cast<std::size_t>(size));
    }
    usable_ = false;  // Half a frame may have left.
    stream_.send(frames, deadline);
    usable_ = true;
  }

  void receive(Deadline deadline) {
    if (left(deadline) == Nanos{0}) throw ByteStream::Broken{"timed out"};
    const std::string bytes = stream_.take_some(deadline);
    need_http2(bytes);
    need_success(nghttp2_session_mem_recv(
        http2_, reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()));
  }

  // A server begins with a SETTINGS frame. nghttp2 would silently ignore one of another protocol.
  void need_http2(std::string_view bytes) {
    constexpr std::size_t type_at = 3;  // After the length.
    if (received_ <= type_at && received_ + bytes.size() > type_at) {
      const char type = bytes[type_at - received_];
      if (type != NGHTTP2_SETTINGS && type != NGHTTP2_GOAWAY)
        throw ByteStream::Broken{std::string(malformed_response) +
                                 ": the server does not support gRPC" +
                                 (stream_.wire().uses_tls() ? "" : " without TLS")};
    }
    received_ += bytes.size();
  }

  GrpcResult answer(bool streams) const {
    if (!call_.status) throw ByteStream::Broken{"the call ended without a status"};
    if (*call_.status != 0 || streams)
      return {.fate = HttpResult::Fate::answered, .code = *call_.status, .error = call_.error};
    const std::string& bytes = call_.answer;
    if (bytes.size() < prefix_size ||
        !bytes.starts_with(message_prefix(bytes.size() - prefix_size)))
      throw ByteStream::Broken{malformed_response};
    return {.fate = HttpResult::Fate::answered, .message = bytes.substr(prefix_size)};
  }

  static ssize_t on_room(nghttp2_session*, std::int32_t, std::uint8_t* room, std::size_t size,
                         std::uint32_t* flags, nghttp2_data_source*, void* user) {
    Call& call = *static_cast<Call*>(user);
    size = std::min(size, call.request.size() - call.withheld - call.sent);
    if (size == 0 && call.withheld > 0) return NGHTTP2_ERR_DEFERRED;
    const std::size_t copied = call.request.copy(reinterpret_cast<char*>(room), size, call.sent);
    call.sent += copied;
    if (call.sent == call.request.size()) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(copied);
  }

  static int on_header(nghttp2_session*, const nghttp2_frame*, const std::uint8_t* name,
                       std::size_t name_size, const std::uint8_t* value, std::size_t value_size,
                       std::uint8_t, void* user) {
    Call& call = *static_cast<Call*>(user);
    const std::string_view text = as_chars(value, value_size);
    if (as_chars(name, name_size) == "grpc-message") call.error = text;
    if (as_chars(name, name_size) != "grpc-status") return 0;
    int status = 0;
    std::from_chars(text.data(), text.data() + text.size(), status);
    if (std::to_string(status) == text) call.status = status;
    return 0;
  }

  static int on_data(nghttp2_session*, std::uint8_t, std::int32_t, const std::uint8_t* bytes,
                     std::size_t size, void* user) {
    std::string& answer = static_cast<Call*>(user)->answer;
    answer += as_chars(bytes, size);
    return answer.size() > largest_answer ? NGHTTP2_ERR_CALLBACK_FAILURE : 0;
  }

  static int on_close(nghttp2_session*, std::int32_t, std::uint32_t, void* user) {
    static_cast<Call*>(user)->closed = true;
    return 0;
  }

  ByteStream stream_;
  const std::string authority_;
  nghttp2_session* http2_ = nullptr;
  Call call_;
  std::size_t received_ = 0;  // Bytes, on this connection.
  bool usable_ = true;
};

GrpcConnection::GrpcConnection(Wire wire, std::string authority)
    : session_(std::make_unique<Session>(std::move(wire), std::move(authority))) {}

GrpcConnection::~GrpcConnection() = default;

GrpcResult GrpcConnection::call(std::string_view method, std::string_view request,
                                Deadline deadline, std::string_view authorization) {
  return exchange(method, {.first = message_prefix(request.size()).append(request)}, false,
                  deadline, authorization);
}

GrpcResult GrpcConnection::stream(std::string_view method, const GrpcRequests& requests,
                                  Deadline deadline, std::string_view authorization) {
  return exchange(
      method, {framed_messages(requests.first), framed_messages(requests.later), requests.delay},
      true, deadline, authorization);
}

GrpcResult GrpcConnection::exchange(std::string_view method, Body body, bool streams,
                                    Deadline deadline, std::string_view authorization) {
  if (!session_) return {.fate = HttpResult::Fate::not_sent, .error = "connection closed"};
  GrpcResult result = session_->call(method, std::move(body), streams, deadline, authorization);
  if (streams && result.fate != HttpResult::Fate::not_sent)
    result.messages = whole_messages(session_->received());
  if (!session_->is_usable()) session_.reset();
  return result;
}

}  // namespace clew
