// The part of a journal that is in rows: all full pages of steps, and large answers. So a short run
// has no rows, and the state of a long one stays small.
#pragma once

#include <string>
#include <vector>

#include "../replica/row_write.h"
#include "journal.h"

namespace troupe::entity_detail {

struct journal_page {
  using key = uint32_t;
  static constexpr std::string_view log_name = "troupe::steps";
  std::vector<journal_step> steps;

  // Programs do not compile these again for each workflow.
  friend caf::error inspect(codec::reader& f, journal_page& p);
  friend caf::error inspect(codec::writer& f, journal_page& p);
  friend caf::error inspect(codec::describer& f, journal_page& p);
};

struct journal_answer {
  using key = uint32_t;  // the position of its step
  static constexpr std::string_view log_name = "troupe::answer";
  std::string bytes;

  friend auto inspect(auto& f, journal_answer& a) { return TROUPE_FIELDS(f, a.bytes); }
};

class journal_rows {
 public:
  static constexpr size_t steps_per_page = 32, max_answer_in_step = 256;
  static constexpr size_t max_answer_bytes = entity_limits::state_bytes - 16;
  // Beyond the first size a run takes no large answer, so that it keeps room for the steps that
  // undo it. With the second, one pass can still read all that it has.
  static constexpr size_t full_bytes = 8 << 20, max_bytes = 12 << 20;

  // Gives the journal all its steps. Both must outlive it.
  journal_rows(journal& stored, row_write& rows);

  // The bytes of that step's value, which it reads when they are first needed.
  const std::string& answer_of(size_t position);
  void clear_steps();
  // Leaves in the journal what the entity's state is to have.
  void save();

 private:
  void save_answer(uint32_t position);
  void save_page(uint32_t number);

  journal& journal_;
  row_write& rows_;
  std::vector<std::string> pages_;  // as they are stored
};

}  // namespace troupe::entity_detail
