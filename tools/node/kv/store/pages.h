// The pages of collections that are too large for one value (tree.h), wherever they are kept.
//
// Pages are numbered, and no number is given twice. The same commands lead to the same pages on
// every node. What is dropped at once may be any number of pages, so they wait in a chain and are
// removed a few at a time.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "tools/node/kv/store/meter.h"

namespace troupe::kv {

enum class page_id : uint64_t {};

// Changes pages where they are, without a copy.
class page_editor {
 public:
  // Both take a page that exists. They return its bytes, which may be overwritten until the next
  // call.
  virtual char* edit(page_id id) = 0;
  // Replaces `count` bytes first.
  virtual char* patch(page_id id, size_t first, size_t count, std::string_view part) = 0;

 protected:
  ~page_editor() = default;
};

class pages {
 public:
  explicit pages(page_editor* editor = nullptr) : editor_(editor) {}
  virtual ~pages() = default;

  // Each page is valid until the next call.
  virtual std::optional<std::string_view> find(page_id id) = 0;
  // One that must exist.
  std::string_view read(page_id id) {
    const auto found = find(id);
    if (!found) on_missing(id);
    costs_.charge_access(found->size());
    return *found;
  }
  // Inserts or replaces.
  virtual void write(page_id id, std::string_view bytes) = 0;
  virtual void remove(page_id id) = 0;
  virtual void clear() = 0;
  // As store::used.
  virtual uint64_t used() const = 0;
  // Of the command that runs on these pages and on their keys.
  meter& costs() { return costs_; }

  // Not null if the pages are in memory. Then find() costs next to nothing and is not charged.
  page_editor* editor() const { return editor_; }

  // Writes a new page.
  page_id add(std::string_view bytes);
  // The number of the page that was added last. No page refers to a higher one.
  page_id newest() { return page_id{read_ledger().given}; }
  // Grows by the bytes of each new page.
  uint64_t added() const { return added_; }
  // Grows by their number.
  uint64_t pages_added() const { return pages_added_; }

  // Puts a page into the chain, with all pages that only it refers to.
  void drop(page_id id);
  bool has_dropped();
  // Removes the page that was dropped last, and returns what it was.
  std::string take_dropped();

 private:
  friend class buffered_pages;
  // Page 0 keeps these.
  struct ledger {
    uint64_t given = 0;  // the last number
    page_id dropped{};   // the first page of the chain; 0: it is empty
  };

  [[noreturn]] virtual void on_missing(page_id id) = 0;
  ledger read_ledger();
  void write_ledger(const ledger& l);

  page_editor* editor_;
  meter costs_;
  uint64_t added_ = 0, pages_added_ = 0;
};

}  // namespace troupe::kv
