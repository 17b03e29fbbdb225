#include "actors/programs/description/own_request.h"

#include <gtest/gtest.h>

#include "absl/strings/escaping.h"

namespace troupe {
namespace {

own_entry decoded_own_entry(std::string_view bytes) {
  return own_entry_in(parse_entry(bytes).value_or(message_entry{1}))
      .value_or(own_entry{own_request::refused{}});
}

TEST(own_request_test, each_request_has_the_bytes_that_the_releases_wrote) {
  namespace r = own_request;
  const std::pair<own_entry, std::string> released[] = {
      {{r::known_messages{}}, "e7000000000000"},
      {{r::outputs{300}}, "e70000000001ac02"},
      {{r::acknowledge{7}}, "e7000000000207"},
      {{r::description{}}, "e7000000000300"},
      {{r::types{7}, "x"}, "e700000000040778"},
      {{r::refused{}, "x"}, "e700000000050078"},
      {{r::pending_calls{}}, "e7000000000600"},
      {{r::calls{7}, "", cluster_version::envelopes}, "e7020000000707"},
      {{r::responses{}, "", cluster_version::envelopes}, "e7020000000800"},
      {{r::news{}}, "e7000000000900"},
      {{r::report{7}}, "e7000000000a07"},
      {{r::decision{}}, "e7000000000b00"},
      {{r::last_decision{}}, "e7000000000c00"},
      {{r::requirements{}}, "e7000000000d00"},
      {{r::name_life{7}, "", cluster_version::lives}, "e7030000000e07"},
      {{r::waiting_calls{}}, "e7000000000f00"},
      {{r::fail_calls{}, "", cluster_version::lives}, "e7030000001000"},
      {{r::pause_calls{7}, "", cluster_version::lives}, "e7030000001107"},
      {{r::failures{}}, "e7000000001500"},
      {{r::idempotent{7}, "", cluster_version::outcomes}, "e7030000001907"},
      {{r::held_work{7}}, "e7000000003207"},
      {{r::set_held{0}}, "e7000000003300"},
      {{r::set_held{1}, "", cluster_version::held_imports}, "e7030000003301"},
      {{r::cancel_held{7}}, "e7000000003407"},
      {{r::other{36, 1}}, "e7000000002401"},
  };
  for (const auto& [entry, hex] : released) {
    const auto bytes = bytes_of(entry);
    EXPECT_EQ(absl::BytesToHexString(bytes), hex);
    EXPECT_EQ(bytes_of(decoded_own_entry(bytes)), bytes) << hex;
    EXPECT_TRUE(decoded_own_entry(bytes).has_needed_approval()) << hex;
  }
}

TEST(own_request_test, a_request_that_is_cut_off_or_of_a_later_release_is_unknown) {
  const auto later = entry_of(std::pair(200U, 0U), own_message), cut = entry_of(2U, own_message);
  EXPECT_TRUE(decoded_own_entry(later).is<own_request::other>());
  EXPECT_TRUE(decoded_own_entry(cut).is<own_request::other>());
}

}  // namespace
}  // namespace troupe
