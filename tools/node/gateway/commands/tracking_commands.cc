// CLIENT TRACKING, CACHING, GETREDIR and TRACKINGINFO. connection/invalidations.h sends the
// messages.
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "tools/node/gateway/commands/local_commands.h"

namespace troupe::redis {
namespace {

using prefixes = tracking_table::prefixes;

// These return an error, or nothing.

std::string read_redirect(std::string_view word, const commons& shared, tracking_mode& mode) {
  int64_t id = 0;
  if (mode.redirect != 0) return "ERR A client can only redirect to a single other client";
  if (!kv::parse_integer(word, id)) return std::string(kv::not_an_integer);
  mode.redirect = static_cast<uint64_t>(id);
  if (shared.is_connected(mode.redirect)) return {};
  return "ERR The client ID you want redirect to does not exist";
}

std::string read_options(words options, const commons& shared, tracking_mode& mode,
                         prefixes& wanted) {
  for (size_t i = 0; i < options.size(); ++i) {
    const auto option = lower(shown(options[i]));
    const bool has_value = i + 1 < options.size();
    bool* const flag = option == "bcast"    ? &mode.bcast
                       : option == "optin"  ? &mode.optin
                       : option == "optout" ? &mode.optout
                       : option == "noloop" ? &mode.noloop
                                            : nullptr;
    if (flag != nullptr) {
      *flag = true;
    } else if (option == "prefix" && has_value) {
      wanted.emplace(options[++i]);
    } else if (option == "redirect" && has_value) {
      if (auto why = read_redirect(options[++i], shared, mode); !why.empty()) return why;
    } else {
      return std::string(kv::syntax_error);
    }
  }
  return {};
}

std::string check_mode(const tracking_mode& before, const tracking_mode& mode, bool has_prefixes) {
  const std::string first_off =
      " before disabling tracking for this client, and then re-enabling it with a different mode.";
  if (has_prefixes && !mode.bcast) return "ERR PREFIX option requires BCAST mode to be enabled";
  if (before.on && before.bcast != mode.bcast)
    return "ERR You can't switch BCAST mode on/off" + first_off;
  if (mode.bcast && (mode.optin || mode.optout))
    return "ERR OPTIN and OPTOUT are not compatible with BCAST";
  if (mode.optin && mode.optout) return "ERR You can't specify both OPTIN mode and OPTOUT mode";
  if ((mode.optin && before.optout) || (mode.optout && before.optin))
    return "ERR You can't switch OPTIN/OPTOUT mode" + first_off;
  return {};
}

// In sorted order, a prefix of others stands right before one of them.
std::string check_overlap(prefixes all, const client& who) {
  const auto& clients = who.shared->tracked.clients();
  if (const auto own = clients.find(who.id); own != clients.end())
    all.insert(own->second.begin(), own->second.end());
  const auto overlap = std::ranges::adjacent_find(
      all, [](const std::string& a, const std::string& b) { return b.starts_with(a); });
  if (overlap == all.end()) return {};
  return "ERR Prefix '" + shown(*std::next(overlap)) + "' overlaps with the prefix '" +
         shown(*overlap) + "'. Prefixes for a single client must not overlap.";
}

std::string start_tracking(tracking_mode mode, prefixes wanted, client& who) {
  if (auto why = check_mode(who.tracking, mode, !wanted.empty()); !why.empty()) return why;
  if (mode.bcast && wanted.empty()) wanted.emplace();
  if (auto why = check_overlap(wanted, who); !why.empty()) return why;
  // The commands of a client that has hung up are still run.
  if (!who.shared->is_connected(who.id)) return {};
  if (!who.shared->tracked.add_client(who.id, wanted))
    return "ERR the prefixes at this node take more than 16 MiB";
  who.shared->machine.feed->tracks_keys = true;
  who.tracking = std::move(mode);
  return {};
}

int64_t redirect_of(const tracking_mode& mode) {
  return mode.on ? static_cast<int64_t>(mode.redirect) : -1;
}

}  // namespace

void stop_tracking(client& who) {
  if (!std::exchange(who.tracking, {}).on) return;
  who.shared->tracked.remove_client(who.id);
  who.shared->machine.feed->tracks_keys = !who.shared->tracked.clients().empty();
}

// CLIENT TRACKING ON|OFF [REDIRECT id] [PREFIX prefix]… [BCAST] [OPTIN] [OPTOUT] [NOLOOP]
void on_client_tracking(gateway_call& c) {
  if (!c.who.shared->is_connected) return set_error("ERR there is no tracking here", c.out);
  tracking_mode mode{.on = true};
  prefixes wanted;
  auto why = read_options(c.args.subspan(3), *c.who.shared, mode, wanted);
  if (!why.empty()) return set_error(why, c.out);
  if (same_word(c.args[2], "on"))
    why = start_tracking(std::move(mode), std::move(wanted), c.who);
  else if (same_word(c.args[2], "off"))
    stop_tracking(c.who);
  else
    why = kv::syntax_error;
  if (why.empty())
    c.out.bytes += resp::ok_reply;
  else
    set_error(why, c.out);
}

// CLIENT CACHING YES|NO
void on_client_caching(gateway_call& c) {
  tracking_mode& mode = c.who.tracking;
  const bool yes = same_word(c.args[2], "yes");
  if (!mode.on)
    return set_error(
        "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or "
        "OPTOUT mode enabled",
        c.out);
  if (!yes && !same_word(c.args[2], "no")) return set_error(kv::syntax_error, c.out);
  if (!(yes ? mode.optin : mode.optout))
    return set_error(std::string("ERR CLIENT CACHING ") + (yes ? "YES" : "NO") +
                         " is only valid when tracking is enabled in " +
                         (yes ? "OPTIN" : "OPTOUT") + " mode.",
                     c.out);
  mode.caching = true;
  c.out.bytes += resp::ok_reply;
}

void on_client_getredir(gateway_call& c) {
  append_integer(c.out.bytes, redirect_of(c.who.tracking));
}

void on_client_trackinginfo(gateway_call& c) {
  const tracking_mode& mode = c.who.tracking;
  const std::pair<bool, std::string_view> known[] = {{mode.on, "on"},
                                                     {!mode.on, "off"},
                                                     {mode.bcast, "bcast"},
                                                     {mode.optin, "optin"},
                                                     {mode.optin && mode.caching, "caching-yes"},
                                                     {mode.optout, "optout"},
                                                     {mode.optout && mode.caching, "caching-no"},
                                                     {mode.noloop, "noloop"},
                                                     {mode.redirect_is_broken, "broken_redirect"}};
  std::vector<std::string_view> flags;
  for (const auto& [is_set, name] : known)
    if (is_set) flags.push_back(name);
  std::string& out = c.out.bytes;
  append_map(c.who, 3, out);
  append_bulk(out, "flags");
  resp::append_group(out, c.who.protocol == 2 ? resp::group::array : resp::group::set,
                     flags.size());
  for (const auto flag : flags) append_bulk(out, flag);
  append_bulk(out, "redirect");
  append_integer(out, redirect_of(mode));
  append_bulk(out, "prefixes");
  if (!mode.on) return append_array(out, 0);
  resp::append_strings(out, c.who.shared->tracked.clients().at(c.who.id));
}

}  // namespace troupe::redis
