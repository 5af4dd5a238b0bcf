#include "harness/io/input.h"

#include <gtest/gtest.h>
#include <zlib.h>

#include "harness/error.h"

namespace clew {
namespace {

// "hello\n", as `printf 'hello\n' | gzip -n` packs it.
const std::string packed(
    "\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\x03\xcb\x48\xcd\xc9\xc9\xe7\x02\x00\x20\x30\x3a\x36\x06"
    "\x00\x00\x00",
    26);

TEST(Input, GzipIsKnownByItsFirstBytesAndUnpacked) {
  EXPECT_TRUE(is_gzip(packed));
  EXPECT_FALSE(is_gzip("{\"index\":0}"));
  EXPECT_EQ(gunzip(packed), "hello\n");
  EXPECT_EQ(gunzip(packed + packed + std::string(512, '\0')), "hello\nhello\n");
}

TEST(Input, GzipCutAtAnyByteIsAClearError) {
  for (std::size_t bytes = 2; bytes < packed.size(); ++bytes) {
    try {
      gunzip(packed.substr(0, bytes));
      FAIL() << bytes;
    } catch (const UsageError& e) {
      EXPECT_EQ(std::string(e.what()), "the gzip ends too early: copy or record it again");
    }
  }
}

TEST(Input, DamagedGzipIsAClearError) {
  std::string damaged = packed;
  damaged[12] = '\x00';
  EXPECT_THROW(gunzip(damaged), UsageError);
  EXPECT_THROW(gunzip(packed + "more"), UsageError);
}

TEST(Input, WhatGrowsBeyondItsLimitIsNotUnsmallToItsEnd) {
  // Some megabytes of nothing, of which gzip makes a few thousand bytes.
  std::string small(std::size_t{64} << 10, '\0');
  z_stream stream{};
  ASSERT_EQ(deflateInit2(&stream, 9, Z_DEFLATED, 16 + MAX_WBITS, 9, Z_DEFAULT_STRATEGY), Z_OK);
  std::string zeros(std::size_t{32} << 20, '\0');
  stream.next_in = reinterpret_cast<Bytef*>(zeros.data());
  stream.avail_in = static_cast<uInt>(zeros.size());
  stream.next_out = reinterpret_cast<Bytef*>(small.data());
  stream.avail_out = static_cast<uInt>(small.size());
  ASSERT_EQ(deflate(&stream, Z_FINISH), Z_STREAM_END);
  small.resize(stream.total_out);
  deflateEnd(&stream);
  EXPECT_EQ(gunzip(small).size(), zeros.size());

  std::stop_source stop;
  stop.request_stop();
  const auto cause = [&](const ReadLimits& limits) -> std::string {
    try {
      gunzip(small, limits);
    } catch (const LimitReached& limit) { return limit.what(); }
    return "none";
  };
  EXPECT_EQ(cause({.memory_bytes = 1}), "memory limit");
  EXPECT_EQ(cause({.deadline = Clock::now()}), "time limit");
  EXPECT_EQ(cause({.stop = stop.get_token()}), "interrupted");
  EXPECT_EQ(cause({.deadline = Clock::now() + std::chrono::hours(1)}), "none");
}

}  // namespace
}  // namespace clew
