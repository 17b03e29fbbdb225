#include "tools/node/gateway/access/access.h"

#include <utility>

namespace troupe::redis {
namespace {

std::string not_permitted(std::string_view name) {
  return "NOPERM this user has no permissions to run the '" + std::string(name) + "' command";
}

}  // namespace

bool access::adopt(std::shared_ptr<const users> now) {
  if (all_ == now) return true;
  const bool logged_in = limited_ && who_ != nullptr;
  const user* same = logged_in ? now->find(who_->name()) : nullptr;
  const bool stays = !logged_in || (same != nullptr && same->logs_in_like(*who_));
  all_ = std::move(now);
  limited_ = true;
  log_out();
  if (same != nullptr) who_ = same;
  return stays;
}

void access::log_out() {
  const user& fallback = all_->fallback();
  const bool open = !limited_ || (fallback.on() && fallback.needs_no_password());
  who_ = open ? &fallback : nullptr;
}

bool access::log_in(std::string_view name, std::string_view password) {
  const user* found = all_->find(name);
  // An unknown name takes as long as a wrong password.
  const bool right = (found != nullptr ? *found : all_->fallback()).accepts(password);
  if (found == nullptr || !right) return false;
  who_ = found;
  return true;
}

std::string access::refusal(words command, required_rights& needs) const {
  while (true) {
    const permission* p = find_permission(command);
    if (p == nullptr) return not_permitted(command[0].substr(0, 128));
    if (p->is.always) return {};
    if (who_ == nullptr) return std::string(not_logged_in);
    if (!who_->may_run(*p)) return not_permitted(p->name);
    needs.add(*p, command);
    if (!needs.held_by(*who_))
      return std::string("NOPERM this user has no permissions to access one of the ") +
             (p->is_in(kv::in("pubsub")) ? "channels" : "keys") + " used as arguments";
    if (p->is.inner == 0 || command.size() <= p->is.inner) return {};
    command = command.subspan(p->is.inner);
  }
}

std::string_view permit::refusal_under(std::shared_ptr<const users> now) {
  if (!refusal_.empty() || &sender_.all() == now.get()) return refusal_;
  if (!sender_.adopt(std::move(now)))
    refusal_ = not_logged_in;
  else if (!needs_.held_by(who()))
    refusal_ = rights_revoked;
  return refusal_;
}

}  // namespace troupe::redis
