#include "testing/redis/twin.h"

#include <array>

#include <xxhash.h>

#include "testing/redis/reply.h"
#include "tools/node/kv/format/entry.h"

namespace troupe::sim {

void twin::apply(log_index first, frames_view commands, frames& results) {
  // One at a time, since the turns are judged by the state after each.
  while (!commands.empty()) {
    const auto command = take_front(commands, 1);
    frames own;
    real_.apply(first, command, own);
    const auto result = *own.begin();
    const auto hash = XXH3_64bits(result.data(), result.size());
    const auto [known, is_first] = of_all_.hashes.try_emplace(first, hash);
    if (is_first)
      of_all_.order.on_applied(first, now_, *command.begin(), result, real_.waiting(),
                               [this](const std::string& key) { return list(key).size(); });
    if (known->second != hash)
      complaint_("n" + std::to_string(node_.value) + " answers entry " +
                 std::to_string(first.value) +
                 " in another way than other nodes: " + std::string(result));
    first = first.next();
    results.add(result);
  }
}

std::vector<std::string> twin::list(std::string_view key) {
  const std::array<std::string_view, 4> words{"lrange", key, "0", "-1"};
  std::string question;
  kv::encode(kv::op::ask, 0, words, question);
  frames results;
  real_.query(question, results);
  reply_reader reader;
  reader.feed(*results.begin());
  return list_in(reader.next().get());
}

}  // namespace troupe::sim
