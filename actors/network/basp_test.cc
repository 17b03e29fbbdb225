// The bytes in these tests are those of CAF 0.17's serializer, which the releases use.
#include "actors/network/basp.h"

#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "actors/network/versions.h"
#include "actors/protocol/messages/messages.h"
#include "actors/runtime/compat/type_ids.h"

// Debian 13's Abseil deprecates the only HexStringToBytes that Debian 12's has.
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"

namespace troupe::basp {
namespace {

struct basp_test : testing::Test {
  basp_test() { compat::register_types(); }

  static std::string payload_of(caf::message m) {
    buffer out;
    EXPECT_TRUE(write_message(out, {1, 2, caf::make_message_id(), std::move(m)}));
    return {out.begin() + header::size, out.end()};
  }
};

TEST_F(basp_test, a_message_has_a_header_the_name_of_its_type_and_its_parts) {
  buffer out;
  ASSERT_TRUE(write_message(out, {1, 2, caf::make_message_id(3), caf::make_message(done{})}));
  const auto head = absl::HexStringToBytes(
      "0200000000000018"
      "1000000000000003"
      "0000000000000001"
      "0000000000000002"
      "0000000f");
  EXPECT_EQ(std::string(out.begin(), out.end()), head + "@<>+troupe.done" + std::string(5, '\0'));
}

TEST_F(basp_test, an_error_has_its_code_its_category_and_its_text) {
  const auto bytes = absl::HexStringToBytes(
      "0000000a403c3e2b406572726f72"
      "04000000fe3ee39ab2"
      "000008403c3e2b40737472026162");
  const auto error = make_error(caf::sec::request_timeout, std::string("ab"));
  EXPECT_EQ(payload_of(caf::make_message(error)), bytes);
  const auto back = read_content(bytes);
  ASSERT_TRUE(back);
  EXPECT_EQ(to_text(back->message.get_as<caf::error>(0)), to_text(error));
}

TEST_F(basp_test, a_message_that_is_cut_short_is_refused) {
  propose m{request_id(7), {}};
  m.commands.add("command");
  const auto bytes = payload_of(caf::make_message(m));
  ASSERT_TRUE(read_content(bytes));
  for (size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(read_content(bytes.substr(0, size))) << size;
}

TEST_F(basp_test, released_messages_keep_their_names) {
  const auto own = own_interface();
  for (const auto& [request, reply] :
       std::map<std::string, std::string>{{"vote_request", "vote_reply"},
                                          {"append_request", "append_reply"},
                                          {"snapshot_request", "snapshot_reply"},
                                          {"backup_request", "backup_reply"},
                                          {"propose", "outcome"},
                                          {"read", "outcome"},
                                          {"admin_request", "admin_reply"},
                                          {"transfer_request", "transfer_reply"},
                                          {"initialize", "done"},
                                          {"hash_log", "log_hash"},
                                          {"status_request", "status"},
                                          {"fetch_request", "fetch_reply"}})
    EXPECT_TRUE(own.contains("caf::replies_to<troupe." + request + ">::with<troupe." + reply + ">"))
        << request;
  EXPECT_NE(payload_of(caf::make_message(committed{})).find("@<>+troupe.committed"),
            std::string::npos);
}

}  // namespace
}  // namespace troupe::basp
