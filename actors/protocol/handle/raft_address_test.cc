// Where other nodes find a leader whose address is not the one in the membership.
#include "actors/protocol/handle/raft_fixture.h"

namespace troupe {
namespace {

using namespace std::chrono_literals;

class raft_address_test : public virtual_raft_test {
 protected:
  // Node 1 leads and says that it is "elsewhere". The other nodes reach it only at `place`.
  void start_at(const std::string& place) {
    for (uint64_t id = 1; id <= 3; ++id) {
      auto o = options_of(node_id(id), network_);
      o.elections = id == 1;
      if (id == 1) {
        o.address = "elsewhere";
        o.genesis = members_of({1});
      }
      o.resolve = [place, reach = o.resolve](const server_actor& owner, node_id to,
                                             const std::string& address) {
        const bool nobody_there = to == node_id(1) && address != place;
        return nobody_there ? peer_actor() : reach(owner, to, address);
      };
      nodes_.push_back(*start_node(system_, std::move(o)));
      network_->add(nodes_.back());
    }
    ASSERT_EQ(got(nodes_[0].wait(until::leader_known(), 10s)), waited::ok);
    change_members grow;
    grow.changes.push_back({core::member_change::kind::add_voters, members_of({2, 3}).nodes(), {}});
    ASSERT_EQ(got(nodes_[0].order(grow)).code, raft_errc::none);
    ASSERT_EQ(got(nodes_[1].wait(until::leader_known(), 10s)), waited::ok);
  }
  bool moves_within(duration most) {
    return run_until(
        [&] { return nodes_[1].metrics().members.nodes().at(node_id(1)).address == "elsewhere"; },
        most);
  }
};

TEST_F(raft_address_test, a_leader_that_no_other_node_finds_tells_where_it_is) {
  start_at("elsewhere");
  EXPECT_EQ(got(nodes_[1].write("add")).code, raft_errc::not_leader);
  ASSERT_TRUE(moves_within(5s));
  EXPECT_TRUE(got(nodes_[1].write("add")).ok());
}

// Its flags may be older than the last change of its address.
TEST_F(raft_address_test, a_leader_that_others_find_changes_no_address) {
  start_at("in-process:1");
  EXPECT_FALSE(moves_within(10s));
  EXPECT_TRUE(got(nodes_[1].write("add")).ok());
}

}  // namespace
}  // namespace troupe
