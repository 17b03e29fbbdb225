#include "actors/entities/replica/run_index.h"

#include <set>
#include <utility>

#include "actors/entities/replica/entity_table.h"
#include "actors/types/value_walk.h"

namespace troupe::entity_detail {
namespace {

// The journal is the first field of a run's state.
class journal_walk : public codec::value_walk<journal_walk, void> {
 public:
  using value_walk::value_walk;

  void read_into(run_summary& run) {
    const auto& journal = own_.types[own_.root().parts.at(0).type];
    for (size_t field = 0; field < journal.parts.size(); ++field) {
      take_part(journal, nullptr, field);
      const auto& name = journal.parts[field].name;
      if (name == "error") run.error = text_;
      if (name == "started_ms") run.started = last_time();
      if (name == "ended_ms") run.ended = last_time();
    }
  }

  void on_number(const type& /*t*/, const type* /*agreed*/, uint64_t n) { number_ = n; }
  void on_text(const type& /*t*/, const type* /*agreed*/, std::string_view text) { text_ = text; }
  void on_variant(const type& t, const type* agreed, uint64_t n) {
    if (has_part(&t, n)) take_part(t, agreed, n);
  }
  void on_fields(const type& t, const type* agreed) {
    for (size_t i = 0; i < t.parts.size(); ++i) take_part(t, agreed, i);
  }
  void on_elements(const type& t, const type* agreed, uint64_t count) {
    for (count = bounded(count); count > 0; --count) take_part(t, agreed, 0);
  }

 private:
  std::optional<run_time> last_time() const {
    if (number_ == 0 || number_ > INT64_MAX) return std::nullopt;
    return run_time(std::chrono::milliseconds(number_));
  }

  uint64_t number_ = 0;
  std::string_view text_;
};

std::string key_in_index(run_phase phase, const std::string& position) {
  return static_cast<char>(phase) + position;
}

// Finds the positions of a page and one more. Two orders lead there: that of time passes over the
// runs of other prefixes, and that of keys must visit all runs of the prefix. So it tries both in
// turns, with a budget that grows, and costs a few times what the cheaper one does.
class run_search {
 public:
  run_search(const record_map& index, const entity_table& table, const list_runs& what)
      : index_(index), table_(table), what_(what), range_(positions_in(what)) {}

  std::set<std::string> run() && {
    for (auto budget = run_phase_names.size() * (what_.limit + size_t{1});
         !finds_by_time(budget) && !finds_by_key(budget);)
      budget *= 4;
    return std::move(found_);
  }

 private:
  bool finds_by_time(size_t budget) {
    bool is_whole = true;
    for (uint8_t number = 1; number < run_phase_names.size() && is_whole; ++number) {
      const run_phase phase{number};
      const key_range keys{key_in_index(phase, range_.from), key_in_index(phase, range_.before)};
      if (what_.phase.value_or(phase) != phase || keys.is_empty()) continue;
      index_.scan(keys, [&](std::string_view key, std::string_view /*value*/) {
        const auto position = key.substr(1);
        if (found_.size() > what_.limit && position > *found_.rbegin()) return false;
        if (position.substr(time_bytes_in_position).starts_with(what_.prefix))
          keep(std::string(position));
        return is_whole = budget-- != 0;
      });
    }
    return is_whole;
  }

  bool finds_by_key(size_t budget) {
    bool is_whole = true;
    table_.scan({what_.prefix}, [&](std::string_view key, const entity_table::stored& state) {
      if (!key.starts_with(what_.prefix)) return false;
      if (const auto phase = phase_in(state.bytes);
          phase != run_phase::none && what_.phase.value_or(phase) == phase) {
        auto position = position_of_run(table_.summary_of(key, state).started, key);
        if (position >= range_.from && position < range_.before) keep(std::move(position));
      }
      return is_whole = budget-- != 0;
    });
    return is_whole;
  }

  void keep(std::string position) {
    found_.insert(std::move(position));
    if (found_.size() > what_.limit + size_t{1}) found_.erase(std::prev(found_.end()));
  }

  const record_map& index_;
  const entity_table& table_;
  const list_runs& what_;
  const position_range range_;
  std::set<std::string> found_;
};

size_t size_in_index(const run_summary& run) {
  constexpr size_t overhead = 120;
  return overhead + run.key.size();
}

}  // namespace

run_summary summarize_run(std::string_view key, const codec::schema& layout,
                          std::string_view state) {
  run_summary run{std::string(key), phase_in(state)};
  journal_walk(layout, nullptr, state).read_into(run);
  return run;
}

void run_index::add(const run_summary& run) {
  positions_->add(key_in_index(run.phase, position_of_run(run.started, run.key)), "+");
  bytes_ += size_in_index(run);
}

void run_index::remove(const run_summary& run) {
  positions_->remove(key_in_index(run.phase, position_of_run(run.started, run.key)));
  bytes_ -= size_in_index(run);
}

run_page run_index::list(const entity_table& table, const list_runs& what) const {
  run_page page;
  for (const auto& position : run_search(*positions_, table, what).run()) {
    if (page.runs.size() == what.limit) {
      page.next = cursor_of(page.runs.back());
    } else {
      const auto key = position.substr(time_bytes_in_position);
      page.runs.push_back(table.summary_of(key, table.find(key).value()));
    }
  }
  return page;
}

}  // namespace troupe::entity_detail
