// The clients that handlers monitor, and the notices that wait for clients. Replicated state.
//
// The clients of one handle are kept under the id of its session. Its client_agent fetches the
// news, and reports who has exited. When it has not reported for a timeout, all its clients count
// as gone.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "../../../proto/ids.h"
#include "../description/client.h"
#include "../description/program_types.h"
#include "../description/value_size.h"

namespace troupe {

struct notice {
  uint64_t to = 0;    // a client's number
  std::string entry;  // empty: the client counts as gone

  friend auto inspect(auto& f, notice& n) { return f(n.to, n.entry); }
};

struct client_report {
  uint64_t session = 0;
  uint64_t seen = 0;       // the version of the last news that the agent has taken
  uint64_t delivered = 0;  // the id of the last notice that the agent has delivered
  std::set<uint64_t> gone = {};

  friend auto inspect(auto& f, client_report& r) {
    return f(r.session, r.seen, r.delivered, r.gone);
  }
};

struct client_news {
  uint64_t version = 0;      // of the whole table
  bool has_changed = false;  // since client_report::seen; if false, the fields below are empty
  std::set<uint64_t> monitored = {};
  std::map<uint64_t, notice> notices = {};  // the oldest undelivered ones, by id
  // Of the notices, as in an envelope. For the id `own_message`, which no notice has, it
  // has the actor's life in place of an expected result.
  std::string types = {};

  uint64_t life() const;  // 0: unknown
  // Whether more notices may follow these.
  bool is_full() const;

  friend auto inspect(auto& f, client_news& n) {
    return f(n.version, n.has_changed, n.monitored, n.notices, n.types);
  }
};

class client_table {
 public:
  void monitor(client who, log_time now);
  bool demonitor(client who);
  void add_notice(client to, std::string entry, log_time now);
  // Both functions return the monitored clients that are gone. expire() ends the session with the
  // earliest deadline.
  std::vector<client> on_report(const client_report& report, log_time now);
  std::vector<client> expire(log_time now);

  client_news news_for(const client_report& asking) const;
  // The earliest deadline of any session; 0 if there is no session.
  log_time due() const { return log_time(by_deadline_.empty() ? 0 : by_deadline_.begin()->first); }
  size_t bytes() const { return bytes_; }
  void count_by(const entry_cost& cost);
  // A restored cluster must not repeat the versions and ids of the old one.
  void raise_version(uint64_t by) { version_ += version_ != 0 ? by : 0; }

  bool empty() const { return version_ == 0; }
  bool monitors_any() const;
  std::set<type_hash> notice_types() const;
  std::string outline() const;
  // Converts the loaded notices from an earlier program's types to this program's, and rebuilds the
  // derived fields.
  absl::Status adopt(const translator& messages);

  friend auto inspect(auto& f, client_table& t) { return f(t.version_, t.sessions_); }

 private:
  struct session_clients {
    uint32_t timeout_ms = 0;
    uint64_t deadline = 0;
    uint64_t version = 0;      // of its last change
    bool has_expired = false;  // an expired session is kept, so that its clients can learn of it
    std::set<uint64_t> monitored;
    std::map<uint64_t, notice> notices;  // by the version that added them

    friend auto inspect(auto& f, session_clients& s) {
      return f(s.timeout_ms, s.deadline, s.version, s.has_expired, s.monitored, s.notices);
    }
  };

  session_clients& change(client of, log_time now);
  void set_deadline(uint64_t id, log_time deadline);
  void drop_notices(session_clients& s,
                    const std::function<bool(uint64_t id, const notice&)>& which);
  void erase(uint64_t id);

  uint64_t version_ = 0;
  std::map<uint64_t, session_clients> sessions_;
  // The following fields are derived from those above, and are not saved.
  std::set<std::pair<uint64_t, uint64_t>> by_deadline_;
  size_t bytes_ = 0;
  entry_cost cost_;
};

}  // namespace troupe
