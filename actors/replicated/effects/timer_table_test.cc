#include "actors/replicated/effects/timer_table.h"

#include <map>
#include <string>

#include <gtest/gtest.h>

#include "actors/replicated/types/codec.h"

namespace troupe {
namespace {

TEST(timer_table_test, saves_in_small_pieces_the_released_bytes_of_the_moment_it_was_asked) {
  timer_table table;
  std::map<uint64_t, timer_table::timer> released;
  for (uint64_t id = 1; id < 20'000; ++id)
    table.add(id, released[id] = {id * id * id, std::string(id % 200, 'x')});
  for (uint64_t id = 1; id < 20'000; id += 7) {
    table.take(id);
    released.erase(id);
  }

  const auto content = table.save("before");
  std::string saved;
  for (auto piece = content.next(); !piece.empty(); piece = content.next()) {
    EXPECT_LT(piece.size(), 64U << 10);
    saved += piece;
    table.take_first();
  }
  EXPECT_TRUE(saved == "before" + codec::encode(released));
  EXPECT_EQ(content.size, saved.size());
}

}  // namespace
}  // namespace troupe
