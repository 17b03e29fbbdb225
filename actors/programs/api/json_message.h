// One public message: from the body of a request to an entry, and from its result to the response.
#pragma once

#include <string>

#include "actors/operations/api/api_operation.h"
#include "actors/programs/description/actor_description.h"
#include "actors/types/json/json.h"
#include "actors/types/schema.h"

namespace troupe {

// The names for TYPE in the paths of a message, with the current one first. A kind of groups that
// has a name of its own replaces those of the struct.
std::vector<std::string> type_names_in_paths(const program_types& program, const public_form& form,
                                             const std::string& kind);
codec::json_style style_of(const public_form& form);
// The schema by which requests are read. The message of a keyed type is logged in a wrapper.
codec::schema request_schema(const codec::schema& logged, const public_form& form, bool is_wrapped);
// Returns the bytes of the message in a request.
absl::StatusOr<std::string> read_request(const codec::schema& message, const public_form& form,
                                         const api_request& request);
// The reply with the bytes of a result; 500 with `effect` if they have no JSON form.
http::reply json_reply(const codec::schema& result, const public_form& form, std::string_view bytes,
                       api_effect effect);

// Without a key and a `call`. The first of each list of names is the current one.
api_operation describe_operation(const std::vector<std::string>& types,
                                 const std::vector<std::string>& messages, const public_form& form,
                                 const codec::schema& message, const codec::schema& result,
                                 bool is_read);

class json_message {
 public:
  // Both live until the process ends.
  json_message(const actor_description& program, const actor_description::public_message& which);

  // Without its `call`. `kind` is that of its groups, or empty.
  api_operation describe(const std::string& kind, std::string key_name) const;
  absl::StatusOr<std::string> read(const api_request& request) const {
    return read_request(message_, form_, request);
  }
  // `prefix` has the fields before the message in that wrapper.
  absl::StatusOr<std::string> entry_for(std::string_view prefix, std::string_view message) const;
  http::reply reply_for(raft_errc code, const std::string& result) const {
    return reply_for(code, result, is_read_);
  }
  // For the answer to this read, or to the awaited one.
  http::reply reply_to_waiter(raft_errc code, const std::string& result) const {
    return reply_for(code, result, /*is_read=*/true);
  }

  bool is_read() const { return is_read_; }
  // As in actor_description::public_message.
  bool awaits_run() const { return which_.awaits != 0; }
  std::string awaited_entry(std::string_view prefix) const;
  static http::reply open_run_reply();

 private:
  bool is_readable(std::string_view body) const;
  http::reply reply_for(raft_errc code, const std::string& result, bool is_read) const;
  http::reply reply_with(const codec::schema& type, std::string_view result) const;

  const actor_description& program_;
  const actor_description::public_message& which_;
  const public_form& form_;
  const bool is_read_;
  const codec::schema message_, result_;
};

}  // namespace troupe
