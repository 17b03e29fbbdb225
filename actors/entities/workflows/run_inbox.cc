#include "actors/entities/workflows/run_inbox.h"

#include <algorithm>
#include <utility>

#include "proto/check.h"

namespace troupe::entity_detail {
namespace {

journal_item::key key_of_message(const journal_message& m) {
  return {journal_item::kind::message, m.type, m.arrived, ""};
}

journal_message message_in(std::pair<journal_item::key, journal_value>&& item) {
  return {std::get<1>(item.first), std::get<2>(item.first), std::move(item.second)};
}

}  // namespace

size_t run_inbox::cost_of_all(type_hash type) const {
  const auto in_rows = head_.message_row_bytes.find(type);
  size_t sum = in_rows != head_.message_row_bytes.end() ? in_rows->second : 0;
  for (const auto& m : head_.inbox)
    if (m.type == type) sum += cost_of(m.value.bytes.size());
  return sum;
}

std::optional<journal_message> run_inbox::first_in_rows(type_hash type) const {
  if (!head_.message_row_bytes.contains(type)) return std::nullopt;
  auto found = store_.first_items(journal_item::kind::message, type, 1);
  return found.empty() ? std::nullopt : std::optional(message_in(std::move(found.front())));
}

// A message enters the state only while its type has no row, so those in the state are the older
// ones.
std::optional<uint64_t> run_inbox::first_arrival(type_hash type) const {
  const auto in_state = std::ranges::find(head_.inbox, type, &journal_message::type);
  if (in_state != head_.inbox.end()) return in_state->arrived;
  return first_in_rows(type).transform([](const journal_message& m) { return m.arrived; });
}

std::vector<journal_message> run_inbox::first_of_all(size_t limit) const {
  auto all = head_.inbox;
  if (!head_.message_row_bytes.empty())
    for (auto& item : store_.first_items(journal_item::kind::message, std::nullopt, limit))
      all.push_back(message_in(std::move(item)));
  return all;
}

void run_inbox::add(journal_message message) {
  constexpr size_t overhead_in_state = 16;
  auto in_state = overhead_in_state + message.value.bytes.size();
  for (const auto& m : head_.inbox) in_state += overhead_in_state + m.value.bytes.size();
  if (in_state <= store_.room_in_state() && !head_.message_row_bytes.contains(message.type))
    return head_.inbox.push_back(std::move(message));
  head_.message_row_bytes[message.type] += cost_of(message.value.bytes.size());
  const auto key = key_of_message(message);
  store_.put_item(key, std::move(message.value));
}

journal_value run_inbox::take_first(type_hash type) {
  if (const auto in_state = std::ranges::find(head_.inbox, type, &journal_message::type);
      in_state != head_.inbox.end()) {
    auto value = std::move(in_state->value);
    head_.inbox.erase(in_state);
    return value;
  }
  auto message = first_in_rows(type);
  TROUPE_CHECK(message, "a step takes only a message that has arrived");
  store_.erase_item(key_of_message(*message));
  if ((head_.message_row_bytes[type] -= cost_of(message->value.bytes.size())) == 0)
    head_.message_row_bytes.erase(type);
  return std::move(message->value);
}

void run_inbox::forget_all() {
  head_.inbox.clear();
  head_.message_row_bytes.clear();
}

}  // namespace troupe::entity_detail
