#include "actors/protocol/messages/errors.h"

#include "actors/protocol/messages/http_error.h"
#include "actors/runtime/compat/errors.h"
#include "caf/sec.hpp"

namespace troupe {
namespace {

constexpr char category[] = "raft", http_category[] = "http";
// The code of an error has one byte, and is not 0.
constexpr int http_status_of_code_0 = 399;

uint8_t code_of_status(int status) {
  return static_cast<uint8_t>((status < 400 || status > 499 ? 422 : status) -
                              http_status_of_code_0);
}

}  // namespace

std::string_view to_string(raft_errc code) {
  switch (code) {
    case raft_errc::none:
      return "none";
    case raft_errc::not_leader:
      return "not the leader";
    case raft_errc::busy:
      return "busy";
    case raft_errc::too_large:
      return "too large";
    case raft_errc::dropped:
      return "dropped";
    case raft_errc::outcome_unknown:
      return "outcome unknown";
    case raft_errc::fenced:
      return "fenced by a greater vote";
    case raft_errc::storage_failed:
      return "storage failed";
    case raft_errc::unreachable:
      return "peer unreachable";
    case raft_errc::deposed:
      return "deposed";
    case raft_errc::quorum_lost:
      return "quorum lost";
    case raft_errc::shutting_down:
      return "shutting down";
    case raft_errc::not_allowed:
      return "not allowed";
    case raft_errc::invalid:
      return "invalid";
    case raft_errc::change_in_progress:
      return "another change is in progress";
    case raft_errc::not_ready:
      return "not ready";
    case raft_errc::precondition_failed:
      return "precondition failed";
    case raft_errc::machine_failed:
      return "the state machine failed";
    case raft_errc::read_only:
      return "the disk is full";
    case raft_errc::purged:
      return "purged from the log";
  }
  return "unknown error";
}

caf::error make_error(raft_errc code) { return make_error(code, std::string(to_string(code))); }

caf::error make_error(raft_errc code, std::string text) {
  return compat::from_plain({static_cast<uint8_t>(code), category, std::move(text)});
}

// The errors of 3e732a3 and 6c8345e have no text.
std::string to_text(const caf::error& error) {
  const auto plain = compat::to_plain(error);
  if (plain.category == http_category)
    return "http " + std::to_string(http_status_in(error)) + ": " + plain.text;
  if (plain.category != category) return compat::render(error);
  return "raft: " +
         (plain.text.empty() ? std::string(to_string(raft_errc(plain.code))) : plain.text);
}

void add_error_texts(caf::actor_system_config& config) {
  compat::add_category(config, category, to_text);
  compat::add_category(config, http_category, to_text);
}

http_error::http_error(int status, const std::string& text)
    : caf::error(compat::from_plain({code_of_status(status), http_category, text})),
      std::runtime_error(text) {}

int http_status_in(const caf::error& error) {
  const auto plain = compat::to_plain(error);
  return plain.category == http_category && plain.code <= 100 ? http_status_of_code_0 + plain.code
                                                              : 0;
}

bool is_raft_error(const caf::error& error) { return compat::to_plain(error).category == category; }

bool operator==(const caf::error& error, raft_errc code) {
  const auto plain = compat::to_plain(error);
  return plain.code == static_cast<uint8_t>(code) && (!error || plain.category == category);
}

raft_errc code_of(const caf::error& error, raft_errc otherwise) {
  // An actor of an older version, which has no handler for the message.
  if (error == caf::sec::unexpected_message) return raft_errc::invalid;
  const auto plain = compat::to_plain(error);
  return plain.category == category ? static_cast<raft_errc>(plain.code) : otherwise;
}

}  // namespace troupe
