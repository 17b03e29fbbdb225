// Who waits for elements at which keys, as after BLPOP on an empty list: the clients of all nodes,
// in the order in which their first asks came in the log.
//
// An element stays at its key until a client asks for it again, so none is lost with a client that
// is gone. The machine invites as many clients from the front of a line as there are elements, and
// each node tells its own (invitations.h). Whoever asks may take what those before it leave over.
//
// The readers of a consumer group have a line of their own at each stream, and its elements are the
// entries that the group has not read.
//
// A client that does not come is invited again, at once with all others of its node, and then is
// gone. So a node that has died delays the others once, and not for each of its clients. This is
// counted in invitations, since the time of the log leaps where there was no leader. Clients that
// wait for long are invited now and then, so that nobody stays for ever.
//
// Part of the replicated state: all of it depends on the log alone. One thread at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/functional/function_ref.h"
#include "proto/ids.h"
#include "tools/node/kv/engine/invitations.h"
#include "tools/node/kv/store/store.h"

namespace troupe::kv {

class lines {
 public:
  // A client's place in one or more lines.
  struct place {
    log_index since;                 // its first ask
    log_time until;                  // then it is invited, or gone
    uint64_t invited = 0;            // how often since it asked last
    std::vector<std::string> names;  // of the lines: name_of()

    bool operator==(const place&) const = default;
  };
  using places = std::map<uint64_t, place>;  // by client_number

  // All places take no more memory. The names of lines count, and `overhead` for each of them.
  static constexpr size_t most_bytes = 32 << 20, overhead = 256;

  // `on_change` is called with each client whose place has changed.
  explicit lines(std::function<void(uint64_t client)> on_change = nullptr)
      : on_change_(std::move(on_change)) {}
  lines(const lines&) = delete;
  lines& operator=(const lines&) = delete;

  struct key_in_database {
    uint8_t db = 0;
    std::string_view key;
    std::optional<std::string_view> group = std::nullopt;  // of a stream, from version 2 on
  };
  // Each type has its own line at a key, and so has each group.
  static std::string name_of(value_type type, key_in_database key);

  bool empty() const { return places_.empty(); }
  bool has_groups() const { return group_lines_ != 0; }
  // How many stand before the client, or before one that is new.
  uint64_t before(uint64_t client, value_type type, key_in_database key) const;
  bool has(uint64_t client, value_type type, key_in_database key) const;
  void each_in(const std::string& name, absl::FunctionRef<void(uint64_t client)> visit) const;

  // The client got nothing, and goes on waiting. False: it has no place.
  bool stay(uint64_t client, log_time now);
  // It begins to wait. False: too many do.
  bool enter(uint64_t client, log_index since, log_time now, std::vector<std::string> names);
  void leave(uint64_t client);

  // There may be more elements at the key.
  void note(key_in_database key);
  // The same for groups alone, whose readers must also learn that their stream is gone.
  void note_groups(key_in_database key);
  void note_all();
  // Invites those who may take something at the noted keys. `elements` counts them. Readers of a
  // stream without a group are all invited, since they take nothing away.
  void invite(log_time now,
              absl::FunctionRef<uint64_t(value_type type, key_in_database key)> elements);
  // Invites those whose time is over once more, or lets them go: up to `most` of them. Returns
  // those that have lost their places.
  std::vector<uint64_t> set_time(log_time now, size_t most);
  // When set_time() has something to do; 0: never.
  log_time due() const { return times_.empty() ? log_time() : times_.begin()->first; }

  const places& all() const { return places_; }
  void restore(places all);
  // Who hears of invitations; null: nobody. After this and after restore(), all clients of this
  // node are invited, since they may have missed it.
  void set_gateway(std::shared_ptr<invitations> gateway);

 private:
  struct standing {
    log_index since;
    uint64_t client = 0;

    auto operator<=>(const standing&) const = default;
  };
  using line = std::vector<standing>;  // in order

  void join(uint64_t client, const place& p);
  void tell(uint64_t client);
  void invite(uint64_t client, place& p, log_time now);
  void call_the_roll(uint64_t client, log_time now);
  void wait_until(log_time until, uint64_t client, place& p);
  static size_t cost(const place& p);

  const std::function<void(uint64_t client)> on_change_;
  std::shared_ptr<invitations> gateway_;
  places places_;
  absl::btree_map<std::string, line> lines_;  // the groups of a key are neighbours
  size_t group_lines_ = 0;
  std::set<std::pair<log_time, uint64_t>> times_;  // of all places
  std::set<std::string> noted_;                    // lines
  size_t bytes_ = 0;
};

// A place as bytes, for snapshots and databases. Nothing if they are not one.
std::string encode(const lines::place& p);
std::optional<lines::place> decode_place(std::string_view bytes);

}  // namespace troupe::kv
