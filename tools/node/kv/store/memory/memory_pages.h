// Pages in memory, in a table of their own, so that table_view.h can read them, too.
//
// One thread at a time.
#pragma once

#include "tools/node/kv/store/memory/table.h"
#include "tools/node/kv/store/pages.h"

namespace troupe::kv {

class memory_pages final : public pages, public page_editor {
 public:
  memory_pages();

  std::optional<std::string_view> find(page_id id) override;
  void write(page_id id, std::string_view bytes) override;
  void remove(page_id id) override;
  void clear() override { records_.clear(); }
  char* edit(page_id id) override;
  char* patch(page_id id, size_t first, size_t count, std::string_view part) override;
  uint64_t used() const override { return records_.used(); }

  // Under the bytes of their numbers.
  table& records() { return records_; }

 private:
  void on_missing(page_id id) override;
  record*& link_to(page_id id);

  table records_;
};

}  // namespace troupe::kv
