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

#include "tools/kv/store/meter.h"

namespace troupe::kv {

enum class page_id : uint64_t {};

class pages {
 public:
  virtual ~pages() = default;

  // Each page is valid until the next call.
  virtual std::optional<std::string_view> find(page_id id) = 0;
  // One that must exist.
  std::string_view read(page_id id);
  // Inserts or replaces.
  virtual void write(page_id id, std::string_view bytes) = 0;
  virtual void remove(page_id id) = 0;
  virtual void clear() = 0;
  // As store::used.
  virtual uint64_t used() const = 0;
  // Of the command that runs on these pages and on their keys.
  meter& costs() { return costs_; }

  // Whether find() costs next to nothing and is not charged, and patch() copies no page.
  virtual bool are_in_place() const { return false; }
  // Replaces `count` bytes of a page that exists.
  virtual void patch(page_id id, size_t first, size_t count, std::string_view part);

  // Writes a new page.
  page_id add(std::string_view bytes);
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

  meter costs_;
  uint64_t added_ = 0, pages_added_ = 0;
};

}  // namespace troupe::kv
