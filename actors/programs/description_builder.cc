#include "actors/programs/description_builder.h"

#include <utility>

#include "proto/check.h"

namespace troupe {

description_builder::description_builder(const std::string& state_name)
    : made_(new actor_description) {
  made_->types.state_name = state_name;
  made_->types.public_forms.emplace();
}

void description_builder::note(const codec::description& described) {
  made_->mistake.Update(described.mistake);
  made_->types.own_schemas.emplace(described.schema, &described.with_cpp_names);
}

void description_builder::set_state(const described_type& state) {
  made_->types.state = state.describe().schema;
  note(state.describe());
  made_->describe_again[own_message] = state.describe_anew;
}

type_hash description_builder::add_type(const described_type& type, const std::string& result) {
  const auto& name = made_->all_names.emplace_back(type.name());
  const auto id = id_of_name(name);
  made_->types.messages.emplace(id, message_type{name, type.describe().schema, result});
  note(type.describe());
  return id;
}

void description_builder::add_sent(const described_type& type) {
  made_->describe_again[add_type(type, "")] = type.describe_anew;
}

void description_builder::add_handled(const described_type& type, const codec::description& result,
                                      bool (*is_readable)(std::string_view body)) {
  const auto id = add_type(type, result.schema);
  note(result);
  made_->describe_again[id] = type.describe_anew;
  made_->is_readable[id] = is_readable;
}

void description_builder::add_request(const described_type& type, const codec::description& result,
                                      request_kind kind) {
  kind.type = add_type(type, result.schema);
  note(result);
  add_kind(kind);
  add_client_message(type.name());
}

void description_builder::add_client_message(const std::string& name) {
  made_->messages.push_back(name);
}
void description_builder::add_kind(const request_kind& kind) { made_->kinds.push_back(kind); }
void description_builder::set_is_read(type_hash id, bool is_read) {
  made_->types.is_read[id] = is_read;
}
void description_builder::add_public(const actor_description::public_message& m, public_form form,
                                     bool is_wrapped) {
  using use = codec::request_rules::use;
  TROUPE_CHECK(!is_wrapped || !m.message->root().parts.empty(), "a wrapper ends with its message");
  form.rules =
      codec::request_rules::of(*m.message, is_wrapped ? m.message->root().parts.back().type : 0,
                               made_->types.is_read.at(m.id) ? use::read : use::write);
  made_->types.public_forms.value()[m.id] = std::move(form);
  made_->public_messages.push_back(m);
}
void description_builder::add_output(type_hash id) { made_->outputs.insert(id); }
void description_builder::add_notice(type_hash id) { made_->notices.insert(id); }
void description_builder::add_retired(type_hash id) { made_->types.retired.insert(id); }

void description_builder::add_call(const call_functions& call) {
  made_->calls[call.request] = {call.result->schema, call.response, call.make_response,
                                call.make_failure};
  made_->lose_result[call.response] = call.lose_result;
  note(*call.result);
}

}  // namespace troupe
