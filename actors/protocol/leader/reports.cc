// What followers report about themselves: their data directory, disk, machine and clock. None of it
// decides what is committed.
#include "actors/protocol/leader/leader.h"

namespace troupe {

// Call it before the acknowledgement is counted: a commit registers the data directories that are
// known by then, and compares the clocks.
void leader::on_report(const acked& m, instant at) {
  directories_.set_replaced(m.from, false);
  directories_.on_incarnation(protocol_.members(), m.from, m.incarnation);
  if (!m.report) return;
  const auto& report = *m.report;
  space_.on_follower_disk(m.from, report.disk_full);
  note_space();
  protocol_.on_clock(m.from, report.clock, m.sent, at, report.clock_set_by);
  on_machine_report(m.from, report, at);
  learn_time(m.from, /*is_older=*/!report.clock, at);
  on_directory_report(m, report);
}

void leader::on_machine_report(node_id from, const acked::follower_report& report, instant at) {
  relief_.machine().on_follower(from, report.applied);
  machines_.on_offer(from, report.versions, at);
  switch_if_agreed();
  formats_.hear(from, report.versions.format, [&] { return followers_.link(from); });
}

void leader::on_directory_report(const acked& m, const acked::follower_report& report) {
  // In an idle cluster, a node that has started needs an entry that it can write.
  if (directories_.on_start(protocol_.members(), m.from, report.started) &&
      protocol_.last().last <= report.started)
    tell_time();
  if (!lacks_founding()) return;
  // An entry of this leader proves that the follower's log is of this cluster.
  const bool has_own_entry = m.durable.leader == options_.elected.leader ||
                             protocol_.durable(m.from).index >= protocol_.first_own();
  if (has_own_entry) founding_.on_report(m.from, report.founding);
}

}  // namespace troupe
