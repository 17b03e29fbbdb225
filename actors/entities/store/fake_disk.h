// For tests and the simulation: databases in memory, whose calls may fail. Not thread safe.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/cow_map.h"
#include "actors/entities/store/record_database.h"
#include "storage/try.h"

namespace troupe::entity_detail {

// It must outlive its databases, as it does if a record_store has it.
class fake_disk final : public record_disk {
 public:
  // It is asked at each call that could fail.
  std::function<bool()> fails = [] { return false; };
  uint64_t free = UINT64_MAX;
  uint64_t records_read = 0;
  uint64_t lookups = 0;  // of one key or several
  key_range last_range;  // of a cursor

  absl::StatusOr<std::unique_ptr<record_database>> create(const std::string& /*group*/) override {
    if (fails()) return failure();
    return std::make_unique<database>(*this);
  }
  void set_memory(uint64_t /*bytes*/) override {}
  uint64_t free_bytes() override { return free; }

 private:
  using records = cow_map<std::string, std::string>;

  static absl::Status failure() { return absl::InternalError("Input/output error"); }

  class cursor final : public record_database::cursor {
   public:
    cursor(fake_disk& disk, records copy, key_range range)
        : disk_(disk), records_(std::move(copy)), rest_(std::move(range)) {}

    absl::StatusOr<std::optional<record_database::record>> next() override {
      if (disk_.fails()) return failure();
      ++disk_.records_read;
      auto r = rest_.is_backward ? records_.end() : records_.lower_bound(rest_.from);
      if (rest_.is_backward)
        records_.visit_below(rest_.before, [&](const auto& last) {
          r = records_.find(last.first);
          return false;
        });
      if (r == records_.end() || r->first < rest_.from || r->first >= rest_.before)
        return std::nullopt;
      if (rest_.is_backward)
        rest_.before = r->first;
      else
        rest_.from = r->first + '\0';
      return record_database::record{r->first, r->second};
    }

   private:
    fake_disk& disk_;
    const records records_;
    key_range rest_;
  };

  class database final : public record_database {
   public:
    explicit database(fake_disk& disk) : disk_(disk) {}

    absl::StatusOr<std::string> get(std::string_view key) override {
      TROUPE_TRY_LET(auto values, get_all(std::vector{std::string(key)}));
      return std::move(values.front());
    }
    absl::StatusOr<std::vector<std::string>> get_all(std::span<const std::string> keys) override {
      if (disk_.fails()) return failure();
      ++disk_.lookups;
      disk_.records_read += keys.size();
      std::vector<std::string> values;
      for (const auto& key : keys) {
        const auto found = records_.find(key);
        values.push_back(found != records_.end() ? found->second : "");
      }
      return values;
    }
    absl::Status write(std::span<const record> changes) override {
      if (disk_.fails()) return failure();
      for (const auto& [key, value] : changes) {
        if (value.empty())
          records_.erase(std::string(key));
        else
          records_[std::string(key)] = value;
      }
      return absl::OkStatus();
    }
    std::unique_ptr<record_database::cursor> open_cursor(const key_range& range,
                                                         bool /*fills_cache*/) override {
      disk_.last_range = range;
      return std::make_unique<fake_disk::cursor>(disk_, records_, range);
    }

   private:
    fake_disk& disk_;
    records records_;
  };
};

}  // namespace troupe::entity_detail
