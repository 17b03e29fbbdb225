#include "tools/node/kv/store/memory/table_view.h"

#include <utility>

#include "proto/check.h"

namespace troupe::kv {
namespace {

constexpr uint16_t numbers = (1 << 13) - 1;

}  // namespace

// A record has the number of the view that was the newest when the record was made.
// Numbers come again after `numbers` views, so the walk clears those that it passes. When that
// many views were given up, all are cleared here.
table_view::table_view(table& of) : table_(&of) {
  TROUPE_CHECK(of.view_ == nullptr, "a table has one view at a time");
  if (++of.unfinished_views_ == numbers) {
    for (auto* e : of.buckets_)
      for (; e != nullptr; e = e->next) e->view = 0;
    of.unfinished_views_ = 1;
  }
  of.views_ = of.views_ % numbers + 1;
  number_ = of.views_;
  of.view_ = this;
}

table_view::~table_view() {
  if (table_ != nullptr) table_->view_ = nullptr;
  if (table_ != nullptr && cursor_ >= table::hash_limit) table_->unfinished_views_ = 0;
  table::destroy(taken_);
}

void table_view::keep(record::owner old) {
  kept_bytes_ += old->key().size() + old->value().size();
  kept_.push_back(std::move(old));
}

void table_view::take_over() {
  taken_bits_ = table_->bits_;
  taken_.swap(table_->buckets_);
  table_->view_ = nullptr;
  table_ = nullptr;
}

void table_view::next_bucket() {
  const int rest = 48 - bits();
  cursor_ = ((cursor_ >> rest) + 1) << rest;
}

}  // namespace troupe::kv
