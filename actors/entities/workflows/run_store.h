// The state and the rows of one run, without the program's types. It may outlive a handler, and
// then needs the rows of the next one.
#pragma once

#include <array>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/entities/replica/row_write.h"
#include "actors/entities/workflows/journal.h"

namespace troupe::entity_detail {

class run_store {
 public:
  static constexpr size_t steps_per_page = 32, max_answer_in_step = 256;

  // `state` is that of a `workflow<W>`. Throws if it cannot be loaded.
  run_store(const entity_type& type, std::string_view state);
  // Call it before all else in each handler. Both must outlive that handler's use of the store.
  void attach(const shard_draft& shard, row_write& rows);
  // Puts the pages that have changed, and returns the new state.
  std::string save();

  journal& head() { return journal_; }
  const journal& head() const { return journal_; }
  // How many bytes the state may have of one value, of all messages, and of all waiters.
  size_t room_in_state() const { return room_in_state_; }

  // -- steps; the others need load_steps --

  void load_steps();
  const std::vector<journal_step>& steps() const { return journal_.steps; }
  journal_step& change(size_t position);
  size_t add(journal_step step);
  void clear_steps();
  void keep_first_steps(size_t count);
  void set_answer(size_t position, journal_value value);
  journal_value answer_of(size_t position) const;

  // -- the input, that of the last restart, and the result --

  void set(journal_item::kind which, const std::string& schema, std::string bytes);
  // In the type that has this schema; nullopt if the run has no such value.
  absl::StatusOr<std::optional<std::string>> get(journal_item::kind which,
                                                 const std::string& schema) const;
  // `name` begins the error.
  absl::StatusOr<std::string> convert(journal_value value, const std::string& schema,
                                      std::string name) const;

  // -- rows of journal_item --

  std::optional<journal_value> find_item(const journal_item::key& key) const;
  // The first ones that have this kind, and this type unless it is nullopt.
  std::vector<std::pair<journal_item::key, journal_value>> first_items(
      journal_item::kind what, std::optional<type_hash> type, size_t limit) const;
  void put_item(const journal_item::key& key, journal_value value);
  bool erase_item(const journal_item::key& key);

 private:
  void save_page(uint32_t number);
  template <class Row>
  type_hash table() const {
    return rows_->type_of(id_of<Row>());
  }

  journal journal_;
  std::array<std::optional<std::string>, 3> values_;  // by journal_item::kind; those in the state
  row_write* rows_ = nullptr;
  size_t room_in_state_ = 0;
  bool has_all_steps_ = false;
  std::vector<size_t> page_bytes_;
  std::set<uint32_t> changed_pages_;
};

}  // namespace troupe::entity_detail
