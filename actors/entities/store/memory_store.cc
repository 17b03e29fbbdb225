#include <utility>

#include "actors/cow_map.h"
#include "actors/entities/store/record_store.h"

namespace troupe::entity_detail {
namespace {

class memory_map final : public record_map {
 public:
  std::optional<record_value> find(const std::string& key) const override {
    const auto found = records_.find(key);
    return found != records_.end() ? std::optional(record_value{found->second}) : std::nullopt;
  }

  void prefetch(std::span<const std::string> /*keys*/) const override {}

  void scan(const key_range& range, visitor visit) const override {
    if (range.is_backward) {
      records_.visit_below(range.before, [&](const auto& r) {
        return r.first >= range.from && visit(r.first, r.second);
      });
    } else {
      for (auto r = records_.lower_bound(range.from);
           r != records_.end() && (range.before.empty() || r->first < range.before); ++r)
        if (!visit(r->first, r->second)) return;
    }
  }

  reader begin_reading() const override {
    return [from = map::reader(map(records_))](auto sink) mutable {
      return from.next([&](const auto& record) { sink(record.first, record.second); });
    };
  }

  std::string exchange(const std::string& key, std::string value) override {
    records_[key].swap(value);
    return value;
  }
  void add(const std::string& key, std::string value) override { records_[key] = std::move(value); }
  void remove(const std::string& key) override { records_.erase(key); }

 private:
  using map = cow_map<std::string, std::string>;
  map records_;
};

class memory_store final : public record_store {
 public:
  std::unique_ptr<record_map> make_map() override { return std::make_unique<memory_map>(); }
  bool is_on_disk() const override { return false; }
  void check() const override {}
};

}  // namespace

std::unique_ptr<record_store> make_memory_store() { return std::make_unique<memory_store>(); }

}  // namespace troupe::entity_detail
