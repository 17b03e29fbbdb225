#include "testing/bank/wallet_payments.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "actors/entities.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/programs/description/own_request.h"
#include "actors/replicated/couriers.h"
#include "testing/bank/actor_guests.h"
#include "testing/bank/deployment.h"
#include "testing/bank/entity_stores.h"
#include "testing/bank/wallet_program.h"
#include "testing/simulator/cluster/scenario.h"

struct gift_card {
  using messages = troupe::types<pay>;

  static int64_t on(const pay& m, troupe::entity_effects<gift_card>& fx) {
    fx.call<wallet>(m.to, deposit{m.cents});
    return m.cents;
  }
};

TROUPE_MESSAGE_TYPES(760, deposit, pay, balance);

namespace troupe::sim {
namespace {

using std::chrono::milliseconds;

// A wallet has 16 shards. The keys are all in the first two, which are the cluster's groups.
constexpr size_t shard_count = entity_detail::shard_count<wallet>(), used_shards = 2;

std::string key_in(size_t shard, const std::string& prefix) {
  for (int i = 0;; ++i) {
    auto key = absl::StrCat(prefix, "-", i);
    if (entity_detail::shard_of(key, shard_count) == shard) return key;
  }
}

class wallet_owners final : public actor_guests {
 public:
  wallet_owners() : actor_guests(entity_detail::shard_description<wallet, gift_card>()) {}

  void adapt(scenario& plan, dice chance) override {
    adapt_to_two_groups(plan, chance);
    plan.cluster.guest = [this](node_id) { return machine_with_sessions(program()); };
    // A request first waits until the evaluation before it is committed.
    plan.syncs_per_request *= 2;
    plan.time_for_backlog = 4 * milliseconds(entity_detail::entity_write::retry_ms);
    has_gift_cards_ = chance.chance(0.5);
  }
  bool at_rest() const override { return is_audited_; }

 private:
  static constexpr size_t wallet_count = 4;
  static constexpr uint32_t first_balance = wallet::max_balance - 200;

  const group& group_of(size_t shard) const { return where().nodes.groups().at(shard); }
  bool is_expected(const std::string& error) const override {
    return error.find("not enough money") != std::string::npos;
  }
  void inspect_all_groups() override { compare_digests(where().nodes); }

  template <class E>
  caf::actor_addr connect() {
    std::vector<std::vector<peer_actor>> shards(shard_count);
    for (size_t i = 0; i < shard_count; ++i) shards[i] = links_to(group_of(i % used_shards));
    return open_entities(shards, entity_detail::handle_description<E>::get()).address();
  }

  void attend(raft replica) override {
    add_shards_as_call_targets(replica, used_shards);
    attach_couriers(system(), replica, program(), nullptr);
  }

  void start_clients() override {
    await_calm();
    open_wallets();
  }

  // A payment takes up to six commits in a row, which slow disks would not finish in time.
  void await_calm() {
    if (where().calm) return replace_slow_disks();
    call_after(milliseconds(100), [this] { await_calm(); });
  }

  void open_wallets() {
    if (!logs_outcomes(group_of(0)) || !logs_outcomes(group_of(1)))
      return call_after(milliseconds(50), [this] { open_wallets(); });
    wallets_ = connect<wallet>();
    gift_cards_ = connect<gift_card>();
    for (size_t i = 0; i < wallet_count; ++i) {
      keys_.push_back(key_in(i % used_shards, absl::StrCat("owner", i)));
      send(wallets_, keys_.back(), deposit{first_balance}, first_balance);
    }
    when_answered([this] { go_on(); });
  }

  // `added` is the money that the request brings into the wallets.
  void send(const caf::actor_addr& handle, const std::string& key, auto message,
            int64_t added = 0) {
    insist<int64_t>(
        handle, [this, added](int64_t /*result*/) { total_ += added; }, key, message);
  }
  void when_answered(const std::function<void()>& then) {
    call_after(milliseconds(100), [this, then] {
      if (open_requests() == 0) return then();
      when_answered(then);
    });
  }

  // -- payments --

  void go_on() {
    if (where().stopped && payments_ >= 50) return when_answered([this] { audit(); });
    auto& chance = where().chance;
    call_after(chance.between(duration(0), milliseconds(40)), [this] { go_on(); });
    if (!has_gift_cards_ && chance.chance(0.2)) fail_calls(chance.below(2), chance.below(2));
    if (open_requests() >= 16) return;
    ++payments_;
    const pay m{chance.one_of(keys_), static_cast<uint32_t>(1 + chance.below(wallet::max_payment))};
    if (has_gift_cards_ && chance.chance(0.05))
      send(gift_cards_, chance.one_of(keys_), m, m.cents);
    else
      send(wallets_, chance.one_of(keys_), m);
  }

  // As ctl does it, but with what any replica has of the calls, however old that is.
  void fail_calls(size_t source, size_t target) {
    auto& chance = where().chance;
    const auto ids = where().nodes.ids();
    auto* at = where().nodes.replica_of(group_of(source), chance.one_of(ids));
    if (at == nullptr) return;
    frames answer;
    at->machine().query(bytes_of({own_request::pending_calls{}}), answer);
    auto found = answer.empty() ? std::nullopt : value_in_result<call_batches>(*answer.begin());
    if (!found || found->unnamed) return;
    const auto asked =
        entity_detail::calls_to_refuse::of(found->of_target[entity_detail::group_of_shard(target)]);
    const auto links = links_to(group_of(target));
    caf::anon_send(
        chance.one_of(links),
        propose{{},
                only({entity_detail::for_shard(entity_detail::shard_request::refuse_calls),
                      codec::encode(asked)})});
  }

  // -- the audit --

  // All payments are answered, so the sum only grows. Money that is lost never arrives, and the
  // simulation does not come to rest.
  void audit() {
    for (const auto& key : keys_)
      insist<int64_t>(
          wallets_, [this, key](int64_t cents) { read_[key] = cents; }, key, balance{});
    when_answered([this] {
      int64_t sum = 0;
      for (const auto& [key, cents] : read_) sum += cents;
      if (sum > total_) return complain("money was made");
      is_audited_ = sum == total_;
      if (is_audited_) return;
      if (has_gift_cards_) make_room();
      call_after(milliseconds(1000), [this] { when_answered([this] { audit(); }); });
    });
  }

  // The gifts that were refused wait for that.
  void make_room() {
    for (const auto& [key, cents] : read_) {
      if (cents <= wallet::max_balance / 2 || key.starts_with("savings")) continue;
      keys_.push_back(key_in(0, absl::StrCat("savings", keys_.size())));
      for (int i = 0; i < 10; ++i) send(wallets_, key, pay{keys_.back(), wallet::max_payment});
    }
  }

  bool has_gift_cards_ = false, is_audited_ = false;
  caf::actor_addr wallets_, gift_cards_;
  std::vector<std::string> keys_;
  int payments_ = 0;
  int64_t total_ = 0;
  std::map<std::string, int64_t> read_;
};

}  // namespace

std::unique_ptr<guests> wallet_payments() { return std::make_unique<wallet_owners>(); }

}  // namespace troupe::sim
