// The orders in SQLite, for the queries that no single entity can answer.
#pragma once

#include <sqlite3.h>

#include <iostream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <caf/event_based_actor.hpp>

#include "tools/examples/shop/entities.h"

// Its functions throw std::runtime_error.
class read_model {
 public:
  explicit read_model(const std::string& file) {
    sqlite3* opened = nullptr;
    sqlite3_open(file.c_str(), &opened);
    db_.reset(opened);
    sqlite3_busy_timeout(opened, 5000);
    run("PRAGMA journal_mode = WAL");
    run("CREATE TABLE IF NOT EXISTS orders(key TEXT PRIMARY KEY, status TEXT, cents INTEGER)");
    run("CREATE TABLE IF NOT EXISTS feed(id INTEGER PRIMARY KEY, cursor TEXT)");
  }

  std::string cursor() { return run("SELECT cursor FROM feed"); }

  // The cursor is committed with the changes, so a crash loses none.
  void apply(const troupe::changes<order>& page) {
    run("BEGIN");
    if (page.starts_over) run("DELETE FROM orders");
    for (const auto& [key, o] : page.all) {
      if (o)
        run("REPLACE INTO orders VALUES(?, ?, ?)", {key, o->status, std::to_string(o->cents)});
      else
        run("DELETE FROM orders WHERE key = ?", {key});
    }
    run("REPLACE INTO feed VALUES(1, ?)", {page.cursor});
    run("COMMIT");
  }

 private:
  // Returns the first value of the result, if any. An error undoes the open transaction.
  std::string run(const char* sql, const std::vector<std::string>& values = {}) {
    sqlite3_stmt* s = nullptr;
    sqlite3_prepare_v2(db_.get(), sql, -1, &s, nullptr);
    const std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)> owner(s, sqlite3_finalize);
    for (int i = 0; const auto& v : values)
      sqlite3_bind_text64(s, ++i, v.data(), v.size(), nullptr, SQLITE_UTF8);
    const int code = sqlite3_step(s);
    if (code == SQLITE_DONE) return "";
    if (code == SQLITE_ROW) return reinterpret_cast<const char*>(sqlite3_column_text(s, 0));
    const std::string why = sqlite3_errmsg(db_.get());
    sqlite3_exec(db_.get(), "ROLLBACK", nullptr, nullptr, nullptr);
    throw std::runtime_error(why);
  }

  std::unique_ptr<sqlite3, int (*)(sqlite3*)> db_{nullptr, sqlite3_close};
};

// SQLite blocks, so spawn it detached. It exits with `orders`.
inline caf::behavior follow_orders(caf::event_based_actor* self,
                                   const troupe::entity_handle<order>& orders,
                                   const std::shared_ptr<read_model>& model) {
  using namespace std::chrono_literals;
  self->monitor(orders);
  self->set_down_handler([self](const caf::down_msg&) { self->quit(); });
  self->send(self, model->cursor());
  const auto problem = std::make_shared<std::string>();
  return {[=](const std::string& cursor) {
    const auto retry = [=](const std::string& why) {
      std::cerr << "the read model waits: " + why + "\n";
      self->delayed_send(self, 1s, cursor);
    };
    const auto apply = [=](const troupe::changes<order>& page) {
      if (std::exchange(*problem, page.problem) != page.problem && !page.problem.empty())
        std::cerr << "the read model is incomplete: " + page.problem + "\n";
      try {
        model->apply(page);
        self->send(self, page.cursor);
      } catch (const std::runtime_error& e) {
        retry(e.what());
      }
    };
    self->request(orders, caf::infinite, troupe::read_changes{cursor, 10s})
        .then(apply, [=](const caf::error& e) {
          const bool is_foreign = e == troupe::raft_errc::invalid;
          retry(troupe::to_text(e) + (is_foreign ? "; stop it and delete its file" : ""));
        });
  }};
}
