// The suite, over a medium that does all that a transport may do.
#include <deque>
#include <random>

#include "actors/network/transport/envelope.h"
#include "actors/transport/conformance.h"

namespace troupe {
namespace {

class unreliable final : public transport {
 public:
  unreliable() = default;
  ~unreliable() override {
    const std::lock_guard lock(shared().mutex);
    shared().receivers.erase(address_);
  }
  unreliable(const unreliable&) = delete;
  unreliable& operator=(const unreliable&) = delete;

  absl::Status listen(const std::string& address,
                      std::function<void(std::string)> receiver) override {
    const std::lock_guard lock(shared().mutex);
    shared().receivers[address_ = address] = std::move(receiver);
    return absl::OkStatus();
  }

  void send(const std::string& address, lane /*over*/, std::string message) override {
    auto& all = shared();
    const std::lock_guard lock(all.mutex);
    const auto to = all.receivers.find(address);
    if (to == all.receivers.end()) return;
    const auto fate = message.size() > 1 << 20 ? 99 : all.rng() % 100;
    if (fate == 0) return;
    if (fate == 1) message[all.rng() % message.size()] ^= 1;
    // A copy arrives after later messages, maybe at a later process.
    if (fate >= 2 && fate < 30) all.late[address].push_back(message);
    if (fate != 2) to->second(std::move(message));
    if (auto& late = all.late[address]; !late.empty() && all.rng() % 3 == 0) {
      to->second(std::move(late.front()));
      late.pop_front();
    }
  }

 private:
  struct ether {
    std::mutex mutex;
    std::mt19937_64 rng{std::random_device()()};
    std::map<std::string, std::function<void(std::string)>> receivers;
    std::map<std::string, std::deque<std::string>> late;
  };
  static ether& shared() {
    static ether all;
    return all;
  }

  std::string address_;
};

std::string address_in_test(uint64_t number) {
  return testing::UnitTest::GetInstance()->current_test_info()->name() + std::to_string(number);
}

INSTANTIATE_TEST_SUITE_P(unreliable, transport_conformance,
                         testing::Values(transport_maker{
                             [] { return std::make_unique<unreliable>(); }, address_in_test}));

TEST(envelope_test, every_flipped_bit_and_every_cut_is_noticed) {
  proto::Envelope head;
  head.set_call(7);
  const std::string payload = "payload";
  const auto bytes = pack(head, {"header", {&payload}});
  const auto whole = unpack(bytes).value_or(envelope());
  EXPECT_EQ(whole.head.call(), 7U);
  EXPECT_EQ(whole.body.header, "header");
  EXPECT_EQ(whole.body.payloads, std::vector{payload});
  for (size_t at = 0; at < bytes.size(); ++at) {
    EXPECT_FALSE(unpack(bytes.substr(0, at)));
    auto flipped = bytes;
    flipped[at] ^= 4;
    EXPECT_FALSE(unpack(flipped));
  }
}

}  // namespace
}  // namespace troupe
