#include "actors/protocol/messages/released_wire.h"

#include <gtest/gtest.h>

#include "actors/protocol/messages/membership_codec.h"
#include "actors/protocol/messages/membership_proto.h"
#include "actors/protocol/messages/messages.h"
#include "actors/protocol/messages/wire_vocabulary.h"
#include "troupe/proto/host.pb.h"

namespace troupe {
namespace {

template <class Message>
Message received_as(const google::protobuf::MessageLite& header) {
  Message m;
  EXPECT_TRUE(wire::decode({header.SerializeAsString(), {}}, m));
  return m;
}

core::membership membership_of_version(cluster_version v) {
  auto members = core::membership::of_majority({{node_id(1), "a"}});
  members.set_version(v);
  return members;
}

// As decode_membership of the releases before 0.6.0.
bool is_read_by_releases(std::string_view stored) {
  proto::Membership message;
  return message.ParseFromString(std::string(stored)) && from_proto(message);
}

TEST(released_wire_test, the_fields_of_an_append_reply_tell_the_version_of_a_release) {
  proto::AppendReply reply;
  const auto version = [&] { return received_as<core::append_reply>(reply).versions.cluster; };
  EXPECT_EQ(version(), cluster_version::first);
  reply.set_clock(1);
  EXPECT_EQ(version(), cluster_version::batch_time);
  reply.set_lease_ms(1);
  EXPECT_EQ(version(), cluster_version::envelopes);
  reply.set_founding(0);
  EXPECT_EQ(version(), cluster_version::agreed_types);
  reply.mutable_versions()->set_cluster_version(9);
  EXPECT_EQ(cluster_version_number(version()), 9);
}

TEST(released_wire_test, the_status_of_a_release_gets_its_version_and_its_data_directory) {
  proto::StatusReply reply;
  reply.set_id(2);
  to_proto(node_id(2), {"b", 77}, reply.mutable_membership()->add_nodes());
  const auto version_of = [&](const char* release) {
    reply.set_version(release);
    return received_as<status>(reply).machine.offer.cluster;
  };
  EXPECT_EQ(version_of("0.1.0"), cluster_version::first);
  reply.add_sync_times(0);
  EXPECT_EQ(version_of("0.1.0"), cluster_version::batch_time);
  EXPECT_EQ(received_as<status>(reply).incarnation, 77U);
  reply.set_run(1);
  reply.set_incarnation(78);
  EXPECT_EQ(version_of("0.6.0"), cluster_version::none) << "an older node has passed it on";
  EXPECT_EQ(version_of("0.3.0"), cluster_version::batch_time);
  EXPECT_EQ(version_of("0.4.0"), cluster_version::envelopes);
  EXPECT_EQ(version_of("0.5.0"), cluster_version::agreed_types);
  EXPECT_EQ(received_as<status>(reply).incarnation, 78U);
}

TEST(released_wire_test, a_host_proves_its_version_by_a_field_even_if_that_is_zero) {
  proto::HostReply host;
  proto::PulseReply pulse;
  EXPECT_LT(wire::proven_version(host), cluster_version::host_records);
  EXPECT_LT(wire::proven_version(pulse), cluster_version::paced_heartbeats);
  host.set_changed(false);
  pulse.set_heartbeat_interval_ms(0);
  EXPECT_EQ(wire::proven_version(host), cluster_version::host_records);
  EXPECT_EQ(wire::proven_version(pulse), cluster_version::paced_heartbeats);
}

TEST(released_wire_test, releases_cannot_decode_a_stored_membership_whose_version_bars_them) {
  EXPECT_TRUE(is_read_by_releases(encode_membership(membership_of_version(wire::version_of(4)))));
  const auto later = membership_of_version(wire::version_of(5));
  const auto stored = encode_membership(later);
  EXPECT_FALSE(is_read_by_releases(stored));
  EXPECT_FALSE(is_read_by_releases(*first_batch(later, 0, later.version())->entries().begin()));
  EXPECT_TRUE(is_read_by_releases(to_proto(later).SerializeAsString())) << "a status, for ctl";
  EXPECT_EQ(decode_membership(stored), later);
  EXPECT_EQ(cluster_version_in(stored), later.version());
}

TEST(released_wire_test, the_version_of_copied_members_does_not_change_the_id_of_a_cluster) {
  EXPECT_EQ(first_batch(membership_of_version(cluster_version::newest))->checksum(),
            first_batch(membership_of_version(cluster_version::none))->checksum());
}

}  // namespace
}  // namespace troupe
