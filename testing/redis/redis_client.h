// A Redis client in a simulation: it sends commands to the gateway of some node, over a connection
// that takes time and may break, and waits for the replies as long as it has patience.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "testing/redis/connections.h"
#include "testing/redis/gateways.h"
#include "testing/redis/later.h"
#include "testing/redis/reply.h"

namespace troupe::sim {

// What became of commands that were sent together.
struct answer {
  enum class fate : uint8_t { done, refused, unknown };

  std::vector<reply> replies;  // fewer than commands when the client gave up or was cut off
  size_t commands = 0;
  instant asked, came;

  // The reply to the last command; null: there is none.
  const redisReply* last() const;
  // What the last reply says. After a refusal nothing happened.
  fate outcome() const;
};

class redis_client {
 public:
  // It connects to any of `nodes`, and to another one when it gets no good answer.
  redis_client(uint64_t number, std::vector<node_id> nodes, gateways& of, const later& soon,
               dice& chance)
      : number_(number), nodes_(std::move(nodes)), gateways_(of), later_(soon), chance_(chance) {}
  ~redis_client();
  redis_client(const redis_client&) = delete;
  redis_client& operator=(const redis_client&) = delete;

  using listener = std::function<void(const answer&)>;
  // Sends commands, one a line, and waits for the replies to all. One call at a time.
  void ask(const std::string& lines, duration patience, listener done);
  // The same for commands that get `replies` of them. The connection is closed afterwards.
  void listen(const std::string& lines, size_t replies, duration patience, const listener& done);
  void wait(duration how_long, std::function<void()> then) const {
    later_(how_long, std::move(then));
  }

  dice& chance() const { return chance_; }
  instant now() const { return gateways_.now(); }

 private:
  void soon(duration after, void (redis_client::*what)());
  void begin();
  void carry();
  void fetch_soon();
  void fetch();
  void give_up();
  void finish();
  void hang_up();

  uint64_t number_;
  std::vector<node_id> nodes_;
  gateways& gateways_;
  const later& later_;
  dice& chance_;
  endpoint node_;  // with the gateway at the other end
  connection_ptr connection_;
  reply_reader replies_;
  bool fetches_ = false;
  std::string unsent_;
  uint64_t asked_ = 0;  // how often
  duration patience_{0};
  answer answer_;
  listener done_;
};

}  // namespace troupe::sim
