#include "tools/gateway/sentinel.h"

#include <span>
#include <utility>

#include "absl/strings/str_cat.h"
#include "tools/resp/writer.h"

namespace troupe::tools {

sentinel_view::sentinel_view(const std::vector<status>& answers) {
  const status& own = answers.front();
  for (const auto& s : answers) {
    const auto at = parse_endpoint(s.client_address);  // a release does not tell it
    if (&s != &own && (!at || !own.members.admits(s.id, s.incarnation))) continue;
    if (s.id == own.leader && s.leader == s.id) master_ = members_.size();
    members_.push_back({s.id, at.value_or(endpoint()), s.applied});
  }
}

// A replication offset is the index of the last applied entry.
std::string sentinel_view::role() const {
  std::string out;
  const auto offset = static_cast<int64_t>(members_.front().applied.value);
  if (master_ != 0) {
    resp::append_array(out, 5);
    resp::append_bulk(out, "slave");
    resp::append_bulk(out, members_[master_].at.host);
    resp::append_integer(out, members_[master_].at.port);
    resp::append_bulk(out, "connected");
    resp::append_integer(out, offset);
    return out;
  }
  resp::append_array(out, 3);
  resp::append_bulk(out, "master");
  resp::append_integer(out, offset);
  resp::append_array(out, members_.size() - 1);
  for (const auto& m : std::span(members_).subspan(1)) {
    resp::append_array(out, 3);
    for (const auto& word : {m.at.host, absl::StrCat(m.at.port), absl::StrCat(m.applied.value)})
      resp::append_bulk(out, word);
  }
  return out;
}

std::string sentinel_view::describe(const member& m, const std::string& name,
                                    const std::string& flags) const {
  const auto& master = members_[master_].at;
  std::vector<std::pair<std::string_view, std::string>> fields = {
      {"name", name},
      {"ip", m.at.host},
      {"port", absl::StrCat(m.at.port)},
      {"runid", absl::StrCat(std::string(24, '0'), absl::Hex(m.id.value, absl::kZeroPad16))},
      {"flags", flags}};
  if (flags == "master")
    fields.insert(fields.end(), {{"role-reported", flags},
                                 {"num-slaves", absl::StrCat(members_.size() - 1)},
                                 {"num-other-sentinels", absl::StrCat(members_.size() - 1)}});
  if (flags == "slave")
    fields.insert(fields.end(), {{"role-reported", flags},
                                 {"master-link-status", "ok"},
                                 {"master-host", master.host},
                                 {"master-port", absl::StrCat(master.port)},
                                 {"slave-repl-offset", absl::StrCat(m.applied.value)}});
  std::string out;
  resp::append_group(out, resp::group::map, fields.size());
  for (const auto& [key, value] : fields)
    resp::append_bulk(out, key), resp::append_bulk(out, value);
  return out;
}

std::string sentinel_view::reply(redis::sentinel_question question,
                                 const std::vector<std::string>& names) const {
  using enum redis::sentinel_question;
  const member& leader = members_[master_];
  std::string out;
  if (question == address) {
    resp::append_array(out, 2);
    resp::append_bulk(out, leader.at.host);
    resp::append_bulk(out, absl::StrCat(leader.at.port));
  } else if (question == master) {
    out = describe(leader, names.front(), "master");
  } else if (question == masters) {
    resp::append_group(out, resp::group::marked, names.size());
    for (const auto& name : names) out += describe(leader, name, "master");
  } else {
    const member* left_out = question == replicas ? &leader : &members_.front();
    resp::append_group(out, resp::group::marked, members_.size() - 1);
    for (const auto& m : members_)
      if (&m != left_out)
        out += describe(m, absl::StrCat(m.at.host, ":", m.at.port),
                        question == replicas ? "slave" : "sentinel");
  }
  return out;
}

}  // namespace troupe::tools
