// An overlay gives the bytes that the same changes give in a string.
#include "storage/groups/overlay.h"

#include "storage/groups/group_scene.h"

namespace troupe::storage {
namespace {

void change_both(numbers& random, overlay& changes, std::string& model) {
  const uint64_t offset = random.below(120);
  if (random.below(5) == 0) {
    changes.truncate(offset);
    model.resize(offset);
    return;
  }
  const std::string bytes(1 + random.below(30), static_cast<char>('a' + random.below(26)));
  changes.write(offset, bytes);
  model.resize(std::max(model.size(), offset + bytes.size()));
  model.replace(offset, bytes.size(), bytes);
}

TEST(overlay_test, reads_and_repeated_write_backs_agree_with_a_string) {
  for (uint64_t seed = 1; seed <= 3000 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    numbers random(seed);
    const std::string real(random.below(100), '#');
    std::string model = real;
    overlay changes, later;
    for (auto* layer : {&changes, &later})
      for (uint64_t n = random.below(6); n > 0; --n) change_both(random, *layer, model);
    changes.absorb(later);
    ASSERT_EQ(changes.size_over(real.size()), model.size());

    const uint64_t begin = random.below(model.size() + 1);
    const uint64_t end = begin + random.below(model.size() - begin + 1);
    const auto part = changes.slice(begin, end);
    auto bytes = part.hides(begin, end) ? "" : real.substr(std::min(begin, real.size()));
    bytes.resize(end - begin);
    part.paint(begin, bytes);
    EXPECT_EQ(bytes, model.substr(begin, end - begin));

    memory_env disk;
    ASSERT_TRUE(is_ok(disk.create_dirs("d")));
    const auto to = disk.open("d/f", open_mode::create).value();
    ASSERT_TRUE(is_ok(to->write(0, real)));
    for (int again = 0; again < 2; ++again) {
      ASSERT_TRUE(is_ok(changes.write_to(*to)));
      EXPECT_EQ(to->read(0, 1000).value(), model);
    }
  }
}

}  // namespace
}  // namespace troupe::storage
