#include "actors/programs/effects/timer_format.h"

#include <map>
#include <string>

#include <gtest/gtest.h>

#include "actors/types/codec.h"

namespace troupe {
namespace {

TEST(timer_format_test, saves_in_small_pieces_the_released_bytes_of_the_moment_it_was_asked) {
  timer_table table;
  std::map<uint64_t, timer_table::timer> released;
  job_table jobs;
  for (uint64_t id = 1; id < 20'000; ++id) {
    const bool is_job = id % 3 == 0 || id > 19'000;
    released[id] = {is_job ? UINT64_MAX : id * id * id, std::string(id % 200, 'x')};
    if (is_job)
      jobs.add(id, released[id].second);
    else
      table.add(id, released[id]);
  }
  for (uint64_t id = 1; id < 20'000; id += 7) {
    if (!table.take(id)) jobs.take(id);
    released.erase(id);
  }

  const auto content = save_timers("before", table, jobs);
  std::string saved;
  for (auto piece = content.next(); !piece.empty(); piece = content.next()) {
    EXPECT_LT(piece.size(), 64U << 10);
    saved += piece;
    table.take_first();
    jobs.take(jobs.all().begin()->first);
  }
  EXPECT_TRUE(saved == "before" + codec::encode(released));
  EXPECT_EQ(content.size, saved.size());
}

}  // namespace
}  // namespace troupe
