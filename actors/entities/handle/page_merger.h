// Makes one page of keys or runs from those of all shards. Keys are spread by their hash, so it
// first asks each shard for little more than its share. Only a shard whose items end within the
// page is asked again.
//
// It has no actor or I/O.
#pragma once

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "actors/entities/program/run_listing.h"

namespace troupe::entity_detail {

// The cursor of an item is the `after` of the page that follows it. Cursors have the order of
// items.
template <class Query>
struct paging;

template <>
struct paging<list_entities> {
  using page = entity_keys;
  static auto& items(page& p) { return p.keys; }
  static bool has_more(const page& p) { return p.has_more; }
  static void note_more(page& p) { p.has_more = true; }
  static std::string cursor(const std::string& key) { return key; }
  static bool precedes(const std::string& a, const std::string& b) { return a < b; }
};

template <>
struct paging<list_runs> {
  using page = run_page;
  static auto& items(page& p) { return p.runs; }
  static bool has_more(const page& p) { return p.next.has_value(); }
  static void note_more(page& p) { p.next = cursor_of(p.runs.back()); }
  static std::string cursor(const run_summary& run) { return cursor_of(run); }
  static bool precedes(const run_summary& a, const run_summary& b) {
    return std::tie(b.started, a.key) < std::tie(a.started, b.key);
  }
};

template <class Query>
class page_merger {
 public:
  using page_type = typename paging<Query>::page;

  page_merger(Query wanted, size_t shards)
      : wanted_(std::move(wanted)),
        next_limit_(std::min<size_t>(wanted_.limit, 8 + size_t{3} * wanted_.limit / 2 / shards)),
        goes_on_after_(shards, wanted_.after) {}

  // By shard. Call add() for each before the next call. When there are none, the page is whole.
  std::vector<std::pair<uint64_t, Query>> next_requests() {
    auto request = wanted_;
    request.limit = std::exchange(next_limit_, wanted_.limit);
    const auto& items = rules::items(merged_);
    const auto end =
        items.size() == wanted_.limit ? std::optional(rules::cursor(items.back())) : std::nullopt;
    std::vector<std::pair<uint64_t, Query>> requests;
    for (uint64_t shard = 0; shard < goes_on_after_.size(); ++shard)
      if (const auto& after = goes_on_after_[shard]; after && (!end || *after < *end))
        requests.emplace_back(shard, request).second.after = *after;
    return requests;
  }

  void add(uint64_t shard, page_type part) {
    auto &more = rules::items(part), &items = rules::items(merged_);
    goes_on_after_.at(shard) =
        rules::has_more(part) ? std::optional(rules::cursor(more.back())) : std::nullopt;
    const auto added = items.insert(items.end(), std::make_move_iterator(more.begin()),
                                    std::make_move_iterator(more.end()));
    std::ranges::inplace_merge(items, added, rules::precedes);
    has_dropped_ |= items.size() > wanted_.limit;
    items.resize(std::min<size_t>(items.size(), wanted_.limit));
  }

  page_type page() && {
    if (has_dropped_ || std::ranges::any_of(goes_on_after_, &std::optional<std::string>::has_value))
      rules::note_more(merged_);
    return std::move(merged_);
  }

 private:
  using rules = paging<Query>;

  Query wanted_;
  uint32_t next_limit_;
  std::vector<std::optional<std::string>> goes_on_after_;  // by shard; nothing: it has no more
  page_type merged_;
  bool has_dropped_ = false;
};

}  // namespace troupe::entity_detail
