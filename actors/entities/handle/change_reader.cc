#include "actors/entities/handle/change_reader.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/programs/description/own_request.h"
#include "actors/programs/handler.h"
#include "actors/programs/waiting/read_watcher.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/runtime/compat/actor.h"
#include "actors/runtime/compat/monitor_owner.h"
#include "caf/actor_system.hpp"
#include "caf/event_based_actor.hpp"
#include "caf/send.hpp"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

// For so long the changes of some shards wait for the answers of the others.
constexpr std::chrono::seconds wait_for_slow_shards(1);

using feed_positions = std::vector<std::optional<feed_position>>;

// The hash tells a cursor that is damaged, or of another type. Programs store this format.
std::string cursor_of(const feed_positions& at, const std::string& type) {
  return absl::WebSafeBase64Escape(
      codec::encode(std::pair(codec::hash_of(type + codec::encode(at)), at)));
}

std::optional<feed_positions> positions_in(const std::string& cursor, const std::string& type) {
  if (cursor.empty()) return feed_positions();
  std::string bytes;
  if (!absl::WebSafeBase64Unescape(cursor, &bytes)) return std::nullopt;
  const auto found = codec::decode<std::pair<uint64_t, feed_positions>>(bytes);
  if (!found || cursor_of(found->second, type) != cursor) return std::nullopt;
  return found->second;
}

class change_reader final : public compat::event_actor {
 public:
  change_reader(caf::actor_config& config, caf::actor front, size_t shards, const feed_type* type)
      : compat::event_actor(config), front_(std::move(front)), shards_(shards), type_(*type) {}

  const char* name() const override { return "change_reader"; }
  caf::behavior make_behavior() override {
    set_down_handler([this](const caf::down_msg&) { quit(); });
    return {[this](const read_changes& m) {
              promise_ = make_response_promise();
              if (const auto& reader = current_sender())
                compat::monitor_owner(this, caf::actor_cast<caf::actor>(reader));
              begin(m);
              return caf::delegated<caf::message>();
            },
            [this](uint64_t changed_shard) { ask(changed_shard); },
            [this](const tick& t) {
              if (alarm_.on_tick(this, t)) respond_if_ready();
            }};
  }
  void on_exit() override {
    waiters_.clear();
    front_ = nullptr;
  }

 private:
  void begin(const read_changes& m) {
    auto at = positions_in(m.cursor, type_.name);
    if (!at)
      return fail(
          make_error(raft_errc::invalid, "the cursor is not from the feed of " + type_.name));
    began_ = clock().now();
    waits_until_ = began_ + std::clamp<duration>(m.wait, {}, std::chrono::minutes(1));
    positions_ = *std::move(at);
    if (positions_.size() != shards_) start_over();
    for (size_t shard = 0; shard < shards_; ++shard) {
      if (m.wait > duration())
        ask_at_each_change(shard);
      else
        ask(shard);
    }
  }

  // The first call comes when no later change can be missed.
  void ask_at_each_change(size_t shard) {
    const auto then = [shard, self = caf::actor_cast<caf::actor>(ctrl())](const watched_answer&) {
      caf::anon_send(self, uint64_t{shard});
    };
    waiters_.push_back(add_waiter(front_, shard, {id_of_name(type_.name), ""}, then));
  }

  void start_over() {
    page_ = {.starts_over = true};
    positions_.assign(shards_, std::nullopt);
    caught_up_.clear();
  }

  // A front answers each request within its own timeout.
  void ask(size_t shard) {
    if (!page_.all.empty() && answered_.contains(shard)) return;
    if (!asked_.insert(shard).second) return static_cast<void>(outdated_.insert(shard));
    const change_query asked{id_of_name(type_.name), positions_[shard]};
    request(front_, caf::infinite, uint64_t{shard}, codec::encode(asked))
        .then([this, shard](const std::string& result) { on_answer(shard, result); },
              [this, shard](const caf::error& why) { on_answer(shard, error_result(why)); });
  }

  void on_answer(size_t shard, const std::string& result) {
    asked_.erase(shard);
    answered_.insert(shard);
    auto page = value_in_result<change_page>(result);
    if (!page) {
      // One shard must not hold up the changes of the others.
      const auto why = error_in(result);
      page_.problem =
          group_of_shard(shard) + ": " +
          (why == raft_errc::outcome_unknown ? "no leader answered in time" : to_text(why));
    } else if (!page->next) {
      start_over();
      return respond_with_page();
    } else if (const auto added = add(shard, *std::move(page)); !added.ok()) {
      return fail(make_error(raft_errc::precondition_failed,
                             absl::StrCat("this program cannot read the feed: ", added.message())));
    }
    if (!respond_if_ready() && outdated_.erase(shard) != 0) ask(shard);
  }

  // Otherwise a later answer of a shard, or the alarm, makes it ready.
  bool respond_if_ready() {
    const bool responds = is_ready();
    const auto end = page_.all.empty() ? waits_until_ : began_ + wait_for_slow_shards;
    if (responds)
      respond_with_page();
    else if (clock().now() < end)
      alarm_.set(this, end);
    return responds;
  }

  absl::Status add(size_t shard, change_page page) {
    using codec::conversion;
    positions_[shard] = page.next;
    if (!page.has_more) caught_up_.insert(shard);
    if (page.states.empty()) return absl::OkStatus();
    TROUPE_TRY_LET(const auto to_own, conversion::between(page.schema, type_.schema, type_.name,
                                                          conversion::purpose::reply));
    for (auto& [key, state] : page.states) {
      if (state && !to_own.keeps_bytes()) {
        TROUPE_TRY_LET(state, to_own(*state));
      }
      page_.all.push_back({std::move(key), std::move(state)});
    }
    return absl::OkStatus();
  }

  bool is_ready() {
    const auto now = clock().now();
    const bool has_all = answered_.size() == shards_;
    if (!page_.all.empty()) return has_all || now >= began_ + wait_for_slow_shards;
    return has_all && (!page_.problem.empty() || page_.starts_over || now >= waits_until_);
  }

  void respond_with_page() {
    if (!page_.problem.empty() && page_.all.empty())
      return fail(make_error(raft_errc::not_ready, page_.problem));
    for (size_t shard = 0; shard < shards_; ++shard)
      if (!page_.all.empty() && !answered_.contains(shard))
        page_.problem = group_of_shard(shard) + ": no answer in time";
    page_.cursor = cursor_of(positions_, type_.name);
    page_.is_caught_up = caught_up_.size() == shards_;
    respond(type_.decode(std::move(page_)));
  }

  void fail(const caf::error& why) { respond(caf::make_message(why)); }
  void respond(caf::message m) {
    promise_.deliver(std::move(m));
    quit();
  }

  caf::actor front_;
  const size_t shards_;
  const feed_type& type_;
  caf::response_promise promise_;
  instant began_, waits_until_;
  alarm alarm_;
  feed_positions positions_;
  std::set<size_t> asked_, answered_, caught_up_;  // shards
  std::set<size_t> outdated_;                      // those that have changed since they were asked
  std::vector<std::shared_ptr<void>> waiters_;
  feed_type::encoded page_;
};

}  // namespace

caf::actor spawn_change_reader(const caf::actor& front, size_t shards, const feed_type& type) {
  return front.home_system().spawn<change_reader>(front, shards, &type);
}

request_kind change_query_kind() {
  return {[](const compat::content& m) { return m.match_elements<uint64_t, std::string>(); },
          /*is_read=*/true,
          [](const compat::content& m, std::string& /*scratch*/, frames& out) {
            out.add(bytes_of({for_shard(shard_request::changes), m.get_as<std::string>(1)}));
            return std::optional<uint64_t>(0);
          },
          [](const request_result& r) {
            return r.results.empty() ? response_of_error(r)
                                     : caf::make_message(std::string(*r.results.begin()));
          }};
}

}  // namespace troupe::entity_detail
