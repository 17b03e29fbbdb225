#include "actors/network/frame_reader.h"

#include <gtest/gtest.h>

namespace troupe {
namespace {

using basp::frame_type;
using basp::header;

std::string frame(const header& h, const std::string& payload) {
  basp::buffer bytes;
  basp::write_frame(bytes, h, payload);
  return {bytes.begin(), bytes.end()};
}
// The header alone.
std::string announcement(const header& h, size_t size) {
  return frame(h, std::string(size, 'x')).substr(0, header::size);
}

const header message{frame_type::direct_message, 1, 2, 3};
const header heartbeat{frame_type::heartbeat};

// The payloads of all whole frames; "!" where the reader refuses.
std::vector<std::string> read_all(frame_reader& reader, std::string_view bytes) {
  std::vector<std::string> payloads;
  for (;;) {
    const auto whole = reader.read(bytes);
    if (!whole.ok()) {
      payloads.emplace_back("!");
      return payloads;
    }
    if (!*whole) return payloads;
    payloads.emplace_back(reader.payload().begin(), reader.payload().end());
  }
}

TEST(frame_reader_test, frames_are_the_same_however_their_bytes_arrive) {
  const std::string large(100'000, 'x');
  const auto bytes = frame(message, "one") + frame(heartbeat, "") + frame(message, large);
  const std::vector<std::string> expected{"one", "", large};
  for (const size_t piece : {size_t{1}, size_t{31}, size_t{33}, size_t{4096}, bytes.size()}) {
    frame_reader reader(MiB(1));
    std::vector<std::string> got;
    for (size_t at = 0; at < bytes.size(); at += piece)
      for (auto& p : read_all(reader, std::string_view(bytes).substr(at, piece)))
        got.push_back(std::move(p));
    EXPECT_EQ(got, expected) << "in pieces of " << piece;
  }
}

TEST(frame_reader_test, a_length_beyond_the_limit_is_refused_with_the_header) {
  frame_reader reader(MiB(1));
  EXPECT_EQ(read_all(reader, announcement(message, (1 << 20) + 1)), std::vector<std::string>{"!"});
  frame_reader greeting(MiB(1));
  const header handshake{frame_type::client_handshake};
  EXPECT_EQ(read_all(greeting, announcement(handshake, 1 << 20)), std::vector<std::string>{"!"});
}

TEST(frame_reader_test, what_crashes_caf_is_refused) {
  const header handshake{frame_type::client_handshake};
  for (const auto& bytes : {frame(handshake, ""), std::string(32, '\xff'), std::string(32, '\0'),
                            std::string("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")}) {
    frame_reader reader(MiB(1));
    EXPECT_EQ(read_all(reader, bytes), std::vector<std::string>{"!"});
  }
}

}  // namespace
}  // namespace troupe
