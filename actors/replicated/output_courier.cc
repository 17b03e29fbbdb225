#include "actors/replicated/output_courier.h"

#include <algorithm>
#include <utility>

#include "actors/programs/description/own_request.h"
#include "actors/programs/effects/agenda.h"
#include "proto/check.h"

namespace troupe {
namespace {

constexpr char the_outputs[] = "outputs";  // the only destination
constexpr std::chrono::seconds min_response_timeout(10);

}  // namespace

output_courier::output_courier(caf::actor_config& config, raft node,
                               const actor_description* program, caf::actor receiver)
    : courier(config, std::move(node), *program, std::chrono::milliseconds(200)),
      receiver_(std::move(receiver)),
      response_timeout_(min_response_timeout) {}

void output_courier::on_exit() {
  courier::on_exit();
  // A timer may keep this actor, and the clock must not drop the program's (compat::droppable).
  receiver_ = nullptr;
}

std::optional<courier::wanted_work> output_courier::wanted() const {
  if (loop_.is_busy(the_outputs)) return std::nullopt;
  return wanted_work{bytes_of({own_request::outputs{delivered_}}), result_with(output_batch())};
}

// An acknowledgement that has failed comes before further outputs, so that a failover repeats few.
void output_courier::resume_deliveries() {
  if (acknowledged_ < delivered_ && loop_.begin_delivery(the_outputs)) acknowledge();
}

bool output_courier::deliver(std::string_view result) {
  auto found = value_in_result<output_batch>(result);
  if (!found) return false;
  const bool is_free = loop_.begin_delivery(the_outputs);
  TROUPE_CHECK(is_free, "the courier has one query for outputs, and only between its deliveries");
  if (found->unnamed && program_.outputs_have_life) {
    store_identity(the_outputs, *found->unnamed);
    return true;
  }
  batch_ = {.life = found->life, .outputs = std::move(found->outputs)};
  send_more();
  return true;
}

// After a failure it only waits for the outputs in flight. The next batch begins with the oldest
// one that has no response.
void output_courier::send_more() {
  const auto window = is_probing_ ? 1 : std::max<size_t>(program_.outputs_in_flight, 1);
  while (!batch_.failure && batch_.sent < std::min(batch_.outputs.size(), batch_.oldest + window)) {
    const auto position = batch_.sent++;
    const auto& [id, bytes] = batch_.outputs[position];
    const auto entry = parse_entry(bytes);
    auto output = entry
                      ? program_.decode_output(node_.board()->group_name(), batch_.life, id, *entry)
                      : caf::message();
    ++batch_.in_flight;
    const auto sent = clock().now();
    if (output.empty()) return on_response(position, sent, make_error(raft_errc::invalid));
    request(receiver_, response_timeout_, std::move(output))
        .then([this, position, sent] { on_response(position, sent, {}); },
              [this, position, sent](const caf::error& e) { on_response(position, sent, e); });
  }
  if (batch_.in_flight == 0) acknowledge();
}

void output_courier::on_response(size_t position, instant sent, const caf::error& error) {
  --batch_.in_flight;
  batch_.longest_wait = std::max(batch_.longest_wait, clock().now() - sent);
  if (error) {
    batch_.failure = to_text(error);
    is_probing_ = true;
  } else {
    batch_.answered.insert(position);
  }
  while (batch_.answered.erase(batch_.oldest) != 0) {
    TROUPE_CHECK(batch_.outputs[batch_.oldest].first > delivered_,
                 "one courier repeats no output that has had its response");
    delivered_ = batch_.outputs[batch_.oldest++].first;
    is_probing_ = batch_.failure.has_value();
    on_progress(the_outputs);
  }
  send_more();
}

void output_courier::acknowledge() {
  if (acknowledged_ == delivered_) return end_batch();
  write(node_.server(), the_outputs, only({own_request::acknowledge{delivered_}}),
        [this](std::string_view) {
          acknowledged_ = delivered_;
          end_batch();
        });
}

// The timeout has no upper bound. A receiver that needs longer than the bound would get the same
// output for ever, and faster than it can handle the repeats.
void output_courier::adjust_timeout(duration longest_wait) {
  if (longest_wait >= response_timeout_)
    response_timeout_ *= 2;
  else if (longest_wait < response_timeout_ / 4)
    response_timeout_ = std::max<duration>(response_timeout_ / 2, min_response_timeout);
}

void output_courier::end_batch() {
  adjust_timeout(batch_.longest_wait);
  if (const auto failure = std::exchange(batch_, {}).failure)
    fail(the_outputs, *failure);
  else
    finish(the_outputs);
}

}  // namespace troupe
