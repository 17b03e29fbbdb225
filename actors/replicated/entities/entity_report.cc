#include "actors/replicated/entities/entity_report.h"

#include "absl/strings/str_cat.h"
#include "actors/replicated/entities/entity_write.h"
#include "actors/replicated/entities/shard_draft.h"
#include "actors/replicated/json/json.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

using codec::json_of_text;

// One key may have millions of timers or calls, so only the first ones are shown.
class effect_list {
 public:
  // `make_fields` returns the members of an object.
  void add(const auto& make_fields) {
    constexpr size_t max_listed = 100, max_bytes = 1 << 20;
    if (++count_ <= max_listed && text_.size() < max_bytes)
      absl::StrAppend(&text_, text_.empty() ? "{" : ",{", make_fields(), "}");
  }
  std::string json() const {
    return absl::StrCat(R"({"count":)", count_, R"(,"first":[)", text_, "]}");
  }

 private:
  size_t count_ = 0;
  std::string text_;
};

absl::StatusOr<type_hash> type_named(const shard_program& program, const std::string& name) {
  std::vector<type_hash> found;
  std::string all;
  for (const auto id : program.type_ids()) {
    const auto& own = program.at(id).name;
    if (own == name) return id;
    if (codec::without_namespace(own) == name) found.push_back(id);
    absl::StrAppend(&all, all.empty() ? "" : ", ", own);
  }
  if (found.size() == 1) return found.front();
  return absl::NotFoundError("name one of these types: " + all);
}

// The message is the last field of its wrapper, after `before`.
std::string fields_of_message(const shard_program& program, const addressed_message& m,
                              const auto& before) {
  const auto& name = program.description().types.messages.at(m.entry.id).name;
  const auto& wrapper = *m.type->schema;
  const auto value = codec::to_json(wrapper.of_type(wrapper.root().parts.back().type),
                                    m.entry.body.substr(codec::encode(before).size()));
  return absl::StrCat(R"("name":)", json_of_text(name), R"(,"message":)", value.value_or("null"));
}

std::string report_timers(const shard_store& store, const entity_id& owner) {
  const auto& c = store.content();
  effect_list timers;
  for (auto t = c.index.pending.lower_bound({owner, 0});
       t != c.index.pending.end() && t->first.first == owner; ++t)
    timers.add([&] {
      const auto& [due, entry] = store.asked().timers().all().at(t->second);
      const auto m = store.program().address(entry).value();
      return absl::StrCat(
          R"("id":)", m.id, R"(,"due_ms":)",
          due == entity_write::parked_due ? "null" : std::to_string(due), ",",
          fields_of_message(store.program(), m, std::pair(owner.key, m.id)),
          c.errors.contains(m.id) ? R"(,"error":)" + json_of_text(c.errors.at(m.id)) : "");
    });
  return timers.json();
}

std::string report_calls(const shard_store& store, const entity_id& owner) {
  effect_list calls;
  for (const auto& [target, waiting] : store.asked().calls().all())
    for (const auto& call : waiting)
      if (const auto m = store.program().address(call.second); m && m->from == owner)
        calls.add([&] {
          return absl::StrCat(R"("id":)", call.first, R"(,"to":)", json_of_text(m->to.key), ",",
                              fields_of_message(store.program(), *m, std::pair(m->to.key, owner)));
        });
  return calls.json();
}

// The state is as the next handler would get it, so it is migrated.
absl::StatusOr<std::string> report_state(const shard_store& store, const entity_id& entity) {
  TROUPE_TRY_LET(const auto state, shard_draft(store, {}).load(entity));
  return state ? codec::to_json(*store.program().at(entity.type).parsed, *state) : "null";
}

}  // namespace

absl::StatusOr<std::string> report_entity(const shard_store& store, const std::string& type,
                                          const std::string& key) {
  TROUPE_TRY_LET(const auto id, type_named(store.program(), type));
  const entity_id entity{id, key};
  TROUPE_TRY_LET(const auto state, report_state(store, entity));
  return absl::StrCat(R"({"type":)", json_of_text(store.program().at(id).name), R"(,"key":)",
                      json_of_text(key), R"(,"shard":)", json_of_text(store.group()),
                      R"(,"state":)", state, R"(,"timers":)", report_timers(store, entity),
                      R"(,"calls":)", report_calls(store, entity), "}");
}

}  // namespace troupe::entity_detail
