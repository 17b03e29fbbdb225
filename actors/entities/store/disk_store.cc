#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/container/flat_hash_map.h"
#include "absl/strings/str_cat.h"
#include "actors/command_format.h"
#include "actors/entities/store/record_database.h"
#include "actors/protocol/recorder/machine_activity.h"

namespace troupe::entity_detail {
namespace {

// A database behind a write-back cache. It remembers its first failure.
class cached_database {
 public:
  using shared_value = std::shared_ptr<const std::string>;  // null: there is no such record

  cached_database(std::shared_ptr<record_disk> disk, std::string group, size_t cache_bytes)
      : disk_(std::move(disk)), group_(std::move(group)), max_bytes_(cache_bytes) {}

  void check() const {
    if (!failure_.ok())
      throw machine_storage_failure(
          absl::StrCat("the entities on disk have failed: ", failure_.message()));
  }

  shared_value get(const std::string& key) {
    check();
    if (const auto found = changed_.find(key); found != changed_.end()) return found->second.value;
    if (const auto found = unchanged_.find(key); found != unchanged_.end()) return found->second;
    if (!database_) return nullptr;
    auto value = share(wait_for([&] { return database_->get(key); }));
    remember(key, value);
    return value;
  }

  // It reads only the first few that are missing, since more might leave the cache before their
  // use.
  void prefetch(const std::string& prefix, std::span<const std::string> keys) {
    constexpr size_t max_keys = 64;
    check();
    std::vector<std::string> missing;
    for (const auto& rest : keys) {
      auto key = prefix + rest;
      if (changed_.contains(key) || unchanged_.contains(key)) continue;
      if (std::ranges::count(missing, key) == 0) missing.push_back(std::move(key));
      if (missing.size() == max_keys) break;
    }
    if (!database_ || missing.empty()) return;
    auto values = wait_for([&] { return database_->get_all(missing); });
    for (size_t i = 0; i < missing.size(); ++i) remember(missing[i], share(std::move(values[i])));
  }

  // An empty value erases. `is_new` says that there is no such record yet.
  void set(const std::string& key, std::string bytes, bool is_new) {
    check();
    const auto [at, is_first] = changed_.try_emplace(key, change{nullptr, is_new});
    if (!is_first) {
      bytes_ -= size_of(key, at->second.value);
    } else if (const auto old = unchanged_.extract(key)) {
      bytes_ -= size_of(key, old.mapped());
    }
    if (bytes.empty() && at->second.is_new) {
      changed_.erase(at);
      return;
    }
    at->second.value = share(std::move(bytes));
    count(size_of(key, at->second.value));
  }

  std::unique_ptr<record_database::cursor> open_cursor(const key_range& range, bool fills_cache) {
    check();
    write_back();
    return database_ ? database_->open_cursor(range, fills_cache) : nullptr;
  }
  // Null is a cursor without records.
  std::optional<record_database::record> next(record_database::cursor* from) {
    check();
    return from != nullptr ? wait_for([&] { return from->next(); }) : std::nullopt;
  }

  absl::StatusOr<bool> remove_erased() {
    check();
    if (!database_) return true;
    write_back();
    auto is_done = database_->remove_erased();
    if (!is_done.ok() && !absl::IsResourceExhausted(is_done.status())) fail(is_done.status());
    return is_done;
  }

 private:
  struct change {
    shared_value value;
    bool is_new = false;  // the database lacks the key
  };

  static shared_value share(std::string bytes) {
    return bytes.empty() ? nullptr : std::make_shared<const std::string>(std::move(bytes));
  }
  static size_t size_of(const std::string& key, const shared_value& value) {
    constexpr size_t overhead = 160;
    return overhead + key.size() + (value ? value->capacity() : 0);
  }

  template <class Call>
  typename std::invoke_result_t<Call>::value_type wait_for(Call call) {
    const machine_activity::disk_wait waiting;
    auto result = call();
    if (!result.ok()) fail(result.status());
    return *std::move(result);
  }
  void fail(const absl::Status& why) {
    failure_.Update(why);
    check();
  }

  void remember(const std::string& key, const shared_value& value) {
    unchanged_.emplace(key, value);
    count(size_of(key, value));
  }

  // A full cache starts again empty. The records that are hot come back from the database's own
  // buffers, so that costs less than to keep them in order of use.
  void count(size_t bytes) {
    bytes_ += bytes;
    if (bytes_ <= max_bytes_) return;
    write_changes();
    changed_.clear();
    unchanged_.clear();
    bytes_ = 0;
  }

  void write_back() {
    write_changes();
    for (auto& [key, c] : std::exchange(changed_, {})) unchanged_.emplace(key, std::move(c.value));
  }

  void write_changes() {
    if (changed_.empty()) return;
    if (!database_) database_ = wait_for([&] { return disk_->create(group_); });
    std::vector<record_database::record> all;
    all.reserve(changed_.size());
    for (const auto& [key, c] : changed_)
      all.push_back({key, c.value ? std::string_view(*c.value) : std::string_view()});
    const machine_activity::disk_wait waiting;
    if (const auto written = database_->write(all); !written.ok()) fail(written);
  }

  const std::shared_ptr<record_disk> disk_;
  const std::string group_;
  const size_t max_bytes_;
  std::unique_ptr<record_database> database_;
  absl::btree_map<std::string, change> changed_;
  absl::flat_hash_map<std::string, shared_value> unchanged_;
  size_t bytes_ = 0;  // of both
  absl::Status failure_;
};

// Its keys in the database begin with its number, so each map is a range there.
class disk_map final : public record_map {
 public:
  disk_map(std::shared_ptr<cached_database> in, uint16_t number)
      : database_(std::move(in)), prefix_(prefix_of(number)), end_(prefix_of(number + 1)) {}

  std::optional<record_value> find(const std::string& key) const override {
    const auto value = database_->get(prefix_ + key);
    return value ? std::optional(record_value{*value, value}) : std::nullopt;
  }

  void prefetch(std::span<const std::string> keys) const override {
    database_->prefetch(prefix_, keys);
  }

  void scan(const key_range& range, visitor visit) const override {
    if (range.is_empty()) return;
    const auto cursor = database_->open_cursor(
        {prefix_ + range.from, range.before.empty() ? end_ : prefix_ + range.before,
         range.is_backward},
        /*fills_cache=*/true);
    while (const auto r = database_->next(cursor.get()))
      if (!visit(r->key.substr(map_prefix_bytes), r->value)) return;
  }

  reader begin_reading() const override {
    struct pass {
      std::shared_ptr<cached_database> database;
      std::unique_ptr<record_database::cursor> cursor;  // last, since it needs the database
    };
    auto cursor = database_->open_cursor({prefix_, end_}, /*fills_cache=*/false);
    return [p = std::make_shared<pass>(pass{database_, std::move(cursor)})](auto sink) {
      const auto r = p->database->next(p->cursor.get());
      if (r)
        sink(r->key.substr(map_prefix_bytes), r->value);
      else
        p->cursor = nullptr;  // it keeps files that compactions have replaced
      return r.has_value();
    };
  }

  std::string exchange(const std::string& key, std::string value) override {
    const auto full_key = prefix_ + key;
    const auto old = database_->get(full_key);
    database_->set(full_key, std::move(value), /*is_new=*/!old);
    return old ? *old : "";
  }
  void add(const std::string& key, std::string value) override {
    database_->set(prefix_ + key, std::move(value), /*is_new=*/true);
  }
  void remove(const std::string& key) override {
    database_->set(prefix_ + key, "", /*is_new=*/false);
  }

 private:
  static std::string prefix_of(int number) {
    return {static_cast<char>(number >> 8), static_cast<char>(number)};
  }

  const std::shared_ptr<cached_database> database_;
  const std::string prefix_, end_;
};

class disk_store final : public record_store {
 public:
  explicit disk_store(std::shared_ptr<cached_database> of) : database_(std::move(of)) {}

  std::unique_ptr<record_map> make_map() override {
    return std::make_unique<disk_map>(database_, maps_++);
  }
  bool is_on_disk() const override { return true; }
  void check() const override { database_->check(); }
  absl::StatusOr<bool> remove_erased() override { return database_->remove_erased(); }

 private:
  const std::shared_ptr<cached_database> database_;
  uint16_t maps_ = 0;
};

}  // namespace

disk_maker& linked_disk_maker() {
  static disk_maker linked = nullptr;
  return linked;
}

std::unique_ptr<record_store> make_disk_store(std::shared_ptr<record_disk> disk, std::string group,
                                              size_t cache_bytes) {
  return std::make_unique<disk_store>(
      std::make_shared<cached_database>(std::move(disk), std::move(group), cache_bytes));
}

}  // namespace troupe::entity_detail
