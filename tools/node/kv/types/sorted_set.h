// Members with scores, in the order of the scores, and members with the same score in the order of
// their bytes.
//
// A dictionary has the score of each member. A tree has them in their order, so that the rank of a
// member, and of the first one from some score on, takes as many steps as the tree is high.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "tools/node/kv/store/store.h"
#include "tools/node/kv/store/tree.h"
#include "tools/node/kv/types/dictionary.h"

namespace troupe::kv {

class sorted_set {
 public:
  static constexpr auto type = value_type::sorted_set;

  struct entry {
    std::string_view member;
    double score = 0;
  };
  // The entries with these ranks.
  struct range {
    uint64_t first = 0, end = 0;

    uint64_t size() const { return end > first ? end - first : 0; }
  };
  enum class direction : uint8_t { up, down };

  // As for a tree.
  sorted_set(pages& in, std::string_view& roots) : members_(in, roots), ordered_(in, roots) {}
  void append_to(std::string& roots) const;

  uint64_t size() const { return ordered_.size(); }
  std::optional<double> score_of(std::string_view member) const;
  std::optional<uint64_t> rank_of(std::string_view member) const;
  // Valid until the next call.
  entry at(uint64_t rank) const;

  // How many entries have a lower score, or with `equal_too` no higher one.
  uint64_t count_below(double score, bool equal_too = false) const;
  // The same for members, where all scores are equal. If they are not, it looks only among those
  // with the lowest score.
  uint64_t count_below(std::string_view member, bool equal_too = false) const;
  // The same where the members are in order, whatever their scores.
  uint64_t count_in_order(std::string_view member, bool equal_too) const;

  // Visits a range until `visit` returns false: from its first entry up, or from its last one down.
  // `visit` may read other collections.
  void walk(range r, direction d, absl::FunctionRef<bool(entry)> visit) const;

  // Inserts the member, or gives it another score, which is a number. Returns whether it is new.
  bool put(std::string_view member, double score);
  // Returns whether the member was there.
  bool erase(std::string_view member);
  void erase(range r);

  // Names are the members, in any order, and values what score_in() reads.
  const dictionary& members() const { return members_; }
  // Those of a plain set have no value; they count as 1.
  static double score_in(std::string_view value);

 private:
  dictionary members_;
  tree ordered_;  // the keys are score and member, without values
};

}  // namespace troupe::kv
