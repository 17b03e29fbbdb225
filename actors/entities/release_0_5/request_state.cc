#include "actors/entities/release_0_5/request_state.h"

#include <functional>
#include <new>
#include <utility>

#include "actors/entities/release_0_5/request_effects.h"
#include "actors/entities/replica/shard_draft.h"

namespace troupe::entity_detail {
namespace {

// A response has a handler only if its entity lists it in `responses`.
bool is_ignored(const addressed_message& m) {
  if (!m.is(entity_message::kind::response)) return false;
  const auto handler = m.type->handlers.find(m.to.type);
  return handler == m.type->handlers.end() || !handler->second.is_listed;
}

// The outcome has no event, so a response that has lost its handler goes on showing as failing.
std::optional<handled_message> ignore(const addressed_message& response) {
  if (const auto end = response.type->end_in(response.entry.body); !end.has_result)
    log_failure(response.to.key, "has no handler for the error of its call",
                response.from.key + ": " + end.error);
  return handled_message{{response.to}};
}

// A value whose fields a function reads, since their number and types are known only at run time.
struct fields_read_by {
  std::function<void(codec::reader&)> read;

  friend caf::error inspect(codec::reader& f, fields_read_by& value) {
    value.read(f);
    return {};
  }
};

// Calls `read_one` for each element of a container.
void read_elements(codec::reader& from, const std::function<void()>& read_one) {
  uint64_t count = 0;
  for (static_cast<void>(from(count)); count > 0 && from.failure() == nullptr; --count) read_one();
}

}  // namespace

// Each replica makes the outcome by itself, and applies it at once. std::bad_alloc stops this
// replica: the others may have enough memory, so an error would make them diverge.
bool request_state::write(const message_entry& entry, write_context in, std::string& result) {
  has_seen_requests_ = true;
  const auto m = program_.address(entry);
  if (!m) return false;
  request_effects effects(store_.content(), *in.asked, program_);
  const shard_draft draft(store_, {});
  auto h = is_ignored(*m) ? ignore(*m) : run_handler(draft, effects, *m);
  if (!h) return false;
  if (h->lacks_memory && !m->is(entity_message::kind::read)) throw std::bad_alloc();
  // A full target is no fault of the handler, and needs no operator.
  if (h->error) retry_later(draft, *m, *h, !(h->error == raft_errc::busy));
  if (m->is(entity_message::kind::response)) effects.on_response(m->id);
  effects.apply(std::move(h->outcome));
  result = std::move(h->result);
  return true;
}

void request_state::migrate(machine_version to) {
  for (auto& [id, table] : store_.content().tables)
    if (const auto migrate = program_.at(id).migrate)
      for (auto key = table.first_key_from(""); !key.empty();
           key = table.first_key_from(key + '\0'))
        table.put(key, migrate(table.find(key).value().bytes, to.value));
}

// These two have the bytes of a shard_layout.
void request_state::save(codec::image& into) const {
  static_cast<void>(codec::writer(into)(store_.content().index));
  const auto style = into.made_for == codec::image::purpose::digest ? codec::writer::style::digest
                                                                    : codec::writer::style::plain;
  const auto in_memory = make_memory_store();
  const entity_table none(*in_memory, "");
  for (const auto id : program_.type_ids()) {
    const auto* table = store_.table_of(id);
    (table != nullptr ? *table : none)
        .add_to(into, [put = program_.at(id).put_state, style](const auto& state, auto& out) {
          codec::writer to(out, style);
          put(state.bytes, to);
        });
  }
}

std::optional<codec::reader> request_state::load(std::string_view bytes, bool keeps) {
  shard_content loaded(keeps ? store_.identity().make_store() : make_memory_store());
  const auto read_table = [&](type_hash id, codec::reader& f) {
    const auto& type = program_.at(id);
    auto& table = loaded.table_for(id, type.schema);
    read_elements(f, [&] {
      std::string key;
      static_cast<void>(f(key));
      table.put(key, type.take_state(f));
    });
  };
  fields_read_by all{[&](codec::reader& f) {
    static_cast<void>(f(loaded.index));
    for (const auto id : program_.type_ids())
      static_cast<void>(f(fields_read_by{std::bind_front(read_table, id)}));
  }};
  codec::reader from(bytes, codec::max_state_depth);
  const bool is_loaded = from.get_all(all);
  loaded.records->check();  // since the reader catches exceptions
  if (is_loaded && keeps) {
    store_.replace(std::move(loaded));
    has_seen_requests_ = true;
  }
  return from;
}

}  // namespace troupe::entity_detail
