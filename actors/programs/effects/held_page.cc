#include "actors/programs/effects/held_page.h"

#include <iterator>
#include <map>
#include <string_view>

namespace troupe {
namespace {

// Keeps the items with the lowest ids of several tables. It copies only those of the page.
class held_page_builder {
 public:
  held_page_builder(const agenda& asked, uint64_t after_id) : asked_(asked), after_id_(after_id) {
    visit(asked.timers().all(), [this](uint64_t id, const timer_table::timer& t) {
      add(id, {held_item::kind::timer, t.second, t.first});
    });
  }

  struct item {
    held_item::kind what;
    std::string_view entry;
    uint64_t due = 0;
    std::string_view target = {};
  };

  // Passes the elements of a table that can still get into the page.
  void visit(const auto& table, auto on_element) {
    if (!asked_.is_held()) return;
    for (auto next = table.upper_bound(after_id_); next != table.end(); ++next) {
      if (lowest_.size() == held_page::max_items && next->first > lowest_.rbegin()->first) return;
      on_element(next->first, next->second);
    }
  }
  void add(uint64_t id, const item& found) {
    lowest_.emplace(id, found);
    if (lowest_.size() > held_page::max_items) lowest_.erase(std::prev(lowest_.end()));
  }

  held_page finish() const {
    constexpr size_t full_page = 1 << 20;
    held_page page{asked_.is_held()};
    size_t bytes = 0;
    for (const auto& [id, i] : lowest_) {
      page.items.push_back({id, i.what, std::string(i.entry), i.due, std::string(i.target)});
      bytes += i.entry.size();
      if (bytes >= full_page) break;
    }
    return page;
  }

 private:
  const agenda& asked_;
  const uint64_t after_id_;
  std::map<uint64_t, item> lowest_;
};

}  // namespace

held_page held_timers_and_deliveries(const agenda& asked, uint64_t after_id) {
  held_page_builder page(asked, after_id);
  page.visit(asked.outputs(), [&](uint64_t id, const std::string& entry) {
    page.add(id, {held_item::kind::output, entry});
  });
  for (const auto& waiting : asked.calls().all())
    page.visit(waiting.second, [&](uint64_t id, const std::string& entry) {
      page.add(id, {held_item::kind::call, entry, 0, waiting.first});
    });
  return page.finish();
}

held_page held_timers_and_tasks(const agenda& asked, uint64_t after_id,
                                absl::FunctionRef<bool(uint64_t job)> is_task) {
  held_page_builder page(asked, after_id);
  page.visit(asked.jobs().all(), [&](uint64_t id, const std::string& entry) {
    if (is_task(id)) page.add(id, {held_item::kind::task, entry});
  });
  return page.finish();
}

}  // namespace troupe
