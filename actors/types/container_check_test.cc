// The containers that are accepted. tools/package/mistakes/unstorable.cc has the others.
#include "actors/types/container_check.h"

#include <algorithm>
#include <boost/container/flat_map.hpp>
#include <boost/container/small_vector.hpp>
#include <boost/container/static_vector.hpp>
#include <cstddef>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory_resource>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include <gtest/gtest.h>

#include "absl/container/btree_map.h"
#include "absl/container/flat_hash_map.h"
#include "absl/container/inlined_vector.h"
#include "actors/types/codec.h"

namespace troupe::codec {
namespace {

template <class... Ts>
void expect_to_come_back(const Ts&... values) {
  const auto expect = []<class T>(const T& value) {
    EXPECT_TRUE(decode<T>(encode(value)) == value) << typeid(T).name();
  };
  (expect(values), ...);
}

struct branches : std::vector<branches> {};

class wrapped_list {
 public:
  using value_type = int;
  auto begin() const { return all_.begin(); }
  auto end() const { return all_.end(); }
  size_t size() const { return all_.size(); }
  void clear() { all_.clear(); }
  void insert(std::list<int>::const_iterator at, int n) { all_.insert(at, n); }
  bool operator==(const wrapped_list&) const = default;

 private:
  std::list<int> all_ = {3, 1, 2};
};

class list_with_cache : public std::vector<int> {
 public:
  static constexpr bool stores_only_elements = true;
  using vector::vector;
  std::optional<int> cached_sum;
};

struct linked_table : wrapped_list {
  using hasher = std::hash<int>;
};

TEST(container_check_test, standard_containers_come_back) {
  expect_to_come_back(std::vector{true, false}, std::deque{2, 1}, std::wstring(L"a\u20ac"),
                      std::set<int, std::greater<>>{1, 2}, std::pmr::vector<int>{2, 1},
                      std::multimap<int, int>{{1, 3}, {1, 1}, {1, 2}},
                      std::unordered_map<int, int>{{1, 2}, {3, 4}},
                      std::vector<std::optional<std::optional<int>>>{{}, std::optional<int>(), 1});
}

TEST(container_check_test, containers_of_abseil_and_boost_come_back) {
  expect_to_come_back(
      absl::btree_map<std::string, int>{{"a", 1}}, absl::flat_hash_map<std::string, int>{{"a", 1}},
      absl::InlinedVector<int, 1>{2, 1}, boost::container::small_vector<int, 4>{2, 1},
      boost::container::static_vector<int, 4>{2, 1}, boost::container::flat_map<int, int>{{1, 2}});
}

TEST(container_check_test, a_container_of_the_program_comes_back_if_it_needs_only_its_elements) {
  expect_to_come_back(wrapped_list(), list_with_cache{2, 1});
  branches two;
  two.resize(2);
  EXPECT_EQ(decode<branches>(encode(two)).value_or(branches()).size(), 2);
}

TEST(container_check_test, a_hash_table_with_an_order_keeps_it_in_an_entity) {
  std::string bytes;
  static_cast<void>(writer(bytes, writer::style::sorted)(linked_table()));
  EXPECT_EQ(bytes, encode(std::vector{3, 1, 2}));
}

}  // namespace
}  // namespace troupe::codec
