// The port of api-address: who may use it, and which operation a request is for.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "actors/member_options.h"
#include "actors/operations/api/api_certificate.h"
#include "actors/operations/api/api_operation.h"
#include "actors/operations/api/token_file.h"
#include "actors/protocol/edge/stopping.h"
#include "caf/actor.hpp"

namespace troupe {

class api_port final : http::handler, public std::enable_shared_from_this<api_port> {
 public:
  // Null if the options ask for no port. Call it before the node starts, so that a wrong option
  // shows at once. The port answers 503 until serve().
  static absl::StatusOr<std::shared_ptr<api_port>> open(caf::actor_system& system,
                                                        const member_options& options);

  // Returns `pages`, made unready while `port` lacks its tokens or certificate. `port` may be null.
  static status_page_options with_readiness(const std::shared_ptr<api_port>& port,
                                            status_page_options pages);

  absl::Status add(api_operation operation);
  // All operations share the refuser that is made for the first, which also gets the paths that
  // none of them has.
  const api_refuser& share_refuser(const std::function<api_refuser()>& make) {
    if (operations_.empty()) refuse_ = make();
    return refuse_;
  }
  // The port closes when `root` exits. `hook` is that of its node or host.
  absl::Status serve(const caf::actor& root, shutdown_hook& hook);
  // While it is held, the port answers as it does before serve(). Any thread may call it.
  void set_held(bool is_held);

 private:
  absl::Status read_credentials(caf::actor_system& system, const member_options& options);
  std::string fault_of_credentials() const;
  absl::Status listen(const member_options& options, size_t threads);

  bool await_start();
  std::optional<http::reply> check(const http::request& head) override;
  std::optional<http::reply> check_caller(const http::request& head) const;
  http::reply refusal_of_token() const;
  pending handle(http::request whole, http::responder respond) override;
  api_call route(const http::request& r, http::responder respond);
  void before_sleep() override;
  bool is_stopping() const override;
  http::reply refusal(int status, const std::string& why) const override;

  // These four do not change once it serves.
  std::vector<api_operation> operations_;
  std::map<std::pair<std::string, std::string>, size_t> positions_;  // by type and message
  std::string document_;
  api_refuser refuse_ = [](const auto&, http::reply refusal, const http::responder& respond) {
    respond(std::move(refusal));
  };
  std::atomic<bool> serves_ = false, is_held_ = false;
  std::mutex start_mutex_;
  std::condition_variable has_started_;
  std::chrono::steady_clock::time_point start_deadline_;

  std::string own_name_;
  std::shared_ptr<token_file> tokens_;            // may be null
  std::shared_ptr<api_certificate> certificate_;  // may be null
  std::unique_ptr<http::listener> listener_;
};

}  // namespace troupe
