#include "tools/resp/translate.h"

#include "tools/kv/reply.h"
#include "tools/resp/local_commands.h"
#include "tools/resp/table.h"
#include "tools/resp/user_commands.h"

namespace troupe::resp {
namespace {

void refuse(std::string_view text, request& out) {
  set_error(text, out);
  out.refused = true;
}

// An EXEC that is refused ends the transaction all the same.
bool is_exec(const row& r, words command) {
  return r.kind == request_kind::exec || (r.encode == encode_session && command.size() > r.inner &&
                                          same_word(command[r.inner], "exec"));
}

void set_unknown(words command, const client& who, request& out) {
  // A browser may be tricked into sending a form to this port. Its HTTP headers follow, and must
  // not run as commands.
  if (same_word(command[0], "post") || same_word(command[0], "host:")) {
    set_error("ERR this port speaks the Redis protocol, not HTTP", out);
    out.kind = request_kind::hang_up;
    return;
  }
  std::string text = "ERR unknown command '" + shown(command[0]) + "', with args beginning with: ";
  // Before a client has logged in, this may be a misspelled AUTH, and clients log errors.
  const bool may_be_password = who.rights.who() == nullptr;
  for (const std::string_view word : command.subspan(1)) {
    if (text.size() > 256 || may_be_password) break;
    text += "'" + shown(word) + "' ";
  }
  refuse(text, out);
}

}  // namespace

void set_error(std::string_view text, request& out) {
  out.kind = request_kind::local;
  out.bytes.clear();
  out.needs.drop_keys();
  kv::append_error(out.bytes, text);
}

void set_wrong_number(std::string_view name, request& out) {
  refuse("ERR wrong number of arguments for '" + std::string(name) + "' command", out);
}

void set_abort(std::string_view error, request& out) {
  const std::string why(error.substr(error.find(' ')));
  set_error("EXECABORT Transaction discarded because of:" + why, out);
  out.kind = request_kind::abort;
}

void translate(words command, client& who, request& out) {
  out.bytes.clear();
  out.mode = read_mode::linearizable;
  out.argument = 0;
  out.answer = 0;
  out.refused = false;
  out.waits = false;
  out.offset = who.offset ? &who.offset : nullptr;
  out.shift = 0;
  const row* r = find_row(command[0]);
  if (who.counts != nullptr) ++(*who.counts)[r == nullptr ? std::string_view() : r->is.name];
  if (r == nullptr) return set_unknown(command, who, out);
  if (!r->is.fits(command.size()))
    return r->kind == request_kind::exec ? set_abort(wrong_exec, out)
                                         : set_wrong_number(r->is.name, out);
  if (who.rights.limited()) {
    out.needs = {};
    if (const auto error = who.rights.refusal(command, out.needs); !error.empty())
      return is_exec(*r, command) ? set_abort("ERR " + error, out) : refuse(error, out);
  }
  if (r->answer != nullptr) {
    const permission& sub = *find_permission(command);
    if (!sub.fits(command.size())) return set_wrong_number(sub.name, out);
  }
  out.kind = r->kind;
  if (r->answer == on_acl && is_acl_load(command, who)) {
    out.kind = request_kind::admin;
    out.admin = admin_request::load_users;
  } else if (r->answer == on_client &&
             (same_word(command[1], "list") || same_word(command[1], "info"))) {
    out.kind = request_kind::admin;
    out.admin = admin_request::clients;
    out.argument = same_word(command[1], "info") ? who.id : 0;
  } else if (r->answer != nullptr) {
    if (r->answer(command, who, out.bytes)) out.kind = request_kind::hang_up;
  } else if (r->encode != nullptr) {
    if (const auto error = r->encode(command, out); !error.empty()) set_error(error, out);
  }
}

}  // namespace troupe::resp
