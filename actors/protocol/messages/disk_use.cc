#include "actors/protocol/messages/disk_use.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"

namespace troupe {
namespace {

std::string mib(byte_count bytes) {
  return absl::StrCat((bytes.value + MiB(1).value / 2) / MiB(1).value, " MiB");
}

std::string ms(duration d) {
  return absl::StrFormat("%.2f ms", std::chrono::duration<double, std::milli>(d).count());
}

}  // namespace

std::string text_of(const disk_use& d) {
  return absl::StrCat(
      "log ", mib(d.log), ", snapshots ", mib(d.snapshots),
      d.state ? absl::StrCat(", state ", mib(d.state)) : "",
      d.quarantined ? absl::StrCat(", quarantined ", mib(d.quarantined)) : "", "; free ",
      d.free == no_bound ? "unknown" : mib(d.free),
      d.sync == duration::zero()
          ? ""
          : absl::StrCat("; a sync takes ", ms(d.sync), ", at most ", ms(d.longest_sync)),
      d.syncing > d.longest_sync ? absl::StrCat("; the current one has taken ", ms(d.syncing)) : "",
      d.full ? "; IT IS FULL: writes are refused until there is space" : "; writes are accepted");
}

}  // namespace troupe
