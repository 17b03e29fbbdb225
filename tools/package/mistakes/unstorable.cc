// As refused.cc, for types that would not come back as they were written.
#include <bitset>
#include <boost/circular_buffer.hpp>
#include <boost/multi_index/identity.hpp>
#include <boost/multi_index/ordered_index.hpp>
#include <boost/multi_index/sequenced_index.hpp>
#include <boost/multi_index_container.hpp>
#include <filesystem>
#include <forward_list>
#include <functional>
#include <map>
#include <queue>
#include <span>
#include <unordered_set>
#include <valarray>

#include <nlohmann/json.hpp>

#include "actors/entity.h"

// refused: only the elements
class text_with_language : public std::string {
  int language_ = 0;
};

// refused: only the elements
struct list_with_name : std::vector<int> {
  std::string name;
};

// refused: only the elements
class map_with_limit : public troupe::cow_map<int, int> {
  size_t limit_ = 0;
};

// refused: only the elements
class wrapper_with_limit {
 public:
  using value_type = int;
  auto begin() const { return all_.begin(); }
  auto end() const { return all_.end(); }
  size_t size() const { return all_.size(); }
  void clear() { all_.clear(); }
  void insert(std::deque<int>::const_iterator at, int n) { all_.insert(at, n); }

 private:
  std::deque<int> all_;
  size_t limit_ = 0;
};

// refused: state of this container's comparison
struct either_order {
  bool is_descending = false;
  bool operator()(int a, int b) const { return is_descending ? a > b : a < b; }
};

// refused: state of this container's comparison
struct same_remainder {
  int divisor = 1;
  bool operator()(int a, int b) const { return a % divisor == b % divisor; }
};

namespace indexes = boost::multi_index;
using by_value_and_age = boost::multi_index_container<
    int,
    indexes::indexed_by<indexes::ordered_unique<indexes::identity<int>>, indexes::sequenced<>>>;

// Each place that stores a value has some of the types.
template <int Place, class... Ts>
struct holder {
  using key = int;
  std::tuple<Ts...> all;
  friend auto inspect(auto& f, holder& h) { return TROUPE_FIELDS(f, h.all); }
};
using message = holder<0, nlohmann::json>;
using timer = holder<1, map_with_limit>;
using row = holder<2, wrapper_with_limit>;
struct task {
  using result = std::set<int, either_order>;
  std::unordered_set<int, std::hash<int>, same_remainder> all;
};
auto inspect(auto& f, task& t) { return TROUPE_FIELDS(f, t.all); }

struct entity {
  using messages = troupe::types<message>;
  using timers = troupe::types<timer>;
  using tasks = troupe::types<task>;
  using rows = troupe::types<row>;
  std::tuple<list_with_name, std::optional<boost::circular_buffer<int>>, by_value_and_age,
             std::filesystem::path, std::string_view, std::span<int>, std::bitset<8>,
             std::priority_queue<int>, std::forward_list<int>, std::valarray<int>,
             std::shared_ptr<int>, __int128>
      all;

  text_with_language on(const message&) { return {}; }
  void on(const timer&) {}
};
auto inspect(auto& f, entity& s) { return TROUPE_FIELDS(f, s.all); }

int main() { troupe::entity_detail::shard_description<entity>(); }
