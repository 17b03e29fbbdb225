// Keyspace notifications. Each node makes those of its own subscribers, from what it applies.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "tools/node/kv/engine/context.h"
#include "tools/node/kv/engine/registry.h"

namespace troupe::kv {

// Redis' `notify-keyspace-events`, as bits.
std::optional<uint32_t> parse_notifications(std::string_view letters);
std::string text_of_notifications(uint32_t bits);

// A bit beside those: each event also invalidates its key.
inline constexpr uint32_t invalidates_keys = 1U << 31;

// Whether somebody needs the events of the class with this letter.
bool notifies(const context& c, char letter);

// These add to context::published and context::invalidated.
void notify(context& c, char letter, std::string_view event, uint8_t db, std::string_view key);
// `own`: call::events.
void notify_changes(context& c, const invocation& i, std::span<const std::string_view> own,
                    std::span<const key_change> changes);
// After a write that has succeeded: for the changes that have no events.
void invalidate_without_events(context& c, const invocation& i);

}  // namespace troupe::kv
