// Plays every story and compares it with its text.
#include <gtest/gtest.h>

#include "testing/seeds.h"
#include "testing/stories/commands.h"
#include "testing/stories/library.h"
#include "testing/stories/player.h"
#include "testing/stories/script.h"

namespace troupe::sim::story {
namespace {

class story_test : public testing::TestWithParam<std::filesystem::path> {
 protected:
  std::string played(uint64_t seed) {
    const auto text = play(text_, seed);
    EXPECT_TRUE(text.ok()) << text.status();
    return text.value_or("");
  }

  const std::string text_ = text_in(GetParam());
};

TEST_P(story_test, is_what_the_nodes_do) {
  EXPECT_EQ(difference(text_, played(1)), "")
      << "If this is as it should be, write it into the stories:\n"
         "  tools/bazel run //testing/stories:rewrite";
}

// Else any change of the actors could change it.
TEST_P(story_test, does_not_depend_on_the_order_in_which_actors_run) {
  const auto first = played(1);
  for (uint64_t seed = 2; seed <= seeds_to_run(30); ++seed)
    ASSERT_EQ(difference(first, played(seed)), "");
}

INSTANTIATE_TEST_SUITE_P(all, story_test, testing::ValuesIn(stories_in("testing/stories")),
                         [](const auto& story) { return story.param.stem().string(); });

TEST(match_test, a_command_has_all_words_of_its_pattern_and_no_others) {
  const auto cut = match("cut <node> from <nodes>", "cut n1 from n2, n3 and n4");
  ASSERT_TRUE(cut);
  EXPECT_EQ(cut->node(), node_id(1));
  EXPECT_EQ(cut->nodes[1], (std::vector{node_id(2), node_id(3), node_id(4)}));
  EXPECT_EQ(match("wait <number> ms", "wait 20 ms")->number, 20u);
  for (const auto* wrong : {"cut n1 form n2", "cut n1", "cut n1 from", "cut n1 from n2 now", ""})
    EXPECT_FALSE(match("cut <node> from <nodes>", wrong)) << wrong;
}

TEST(difference_test, shows_what_changed_and_the_lines_around_it) {
  EXPECT_EQ(difference("a\nb\nc\n", "a\nb\nc\n"), "");
  EXPECT_EQ(difference("1\n2\n3\n4\nold\n5\n", "1\n2\n3\n4\nnew\n5\n"),
            "  …\n  3\n  4\n- old\n+ new\n  5\n");
}

}  // namespace
}  // namespace troupe::sim::story
