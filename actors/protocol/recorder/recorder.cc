#include "actors/protocol/recorder/recorder.h"

#include <sys/mman.h>

#include <new>

#include "proto/trace.h"

namespace troupe {

recorder::recorder(storage::snapshot_store& beside) {
  static_assert(sizeof(content) == 8184, "storage/FORMAT.md has the layout");
  constexpr uint64_t magic = 0x3148'4550'554f'5254;  // "TROUPEH1"
  const auto mapped = beside.map_recorder(file_size);
  if (mapped.ok()) {
    content_ = {static_cast<content*>(mapped->get()),
                [file = *mapped](content*) { ++unmapped_files; }};
    if (access().magic != magic) new (content_.get()) content{magic, {}, {}, {}, {}};
  } else if (!absl::IsUnimplemented(mapped.status())) {
    TROUPE_EVENT(warn) << "the next start cannot check its replay: " << mapped.status().message();
  }
}

// A batch's checksum covers the log before it, so one mark that matches is enough.
log_index recorder::match_with(storage::log_storage& log) const {
  const auto is_in_log = [&](const core::result_mark& m) {
    const auto found = log.read(m.at, byte_count(0));
    return found.ok() && found->front()->checksum() == m.batch;
  };
  const auto purged = log.purged().last.index;
  auto marks = access().marks.sorted();
  while (!marks.empty() && marks.back().at > purged && !is_in_log(marks.back())) marks.pop_back();
  const auto end = marks.empty() ? log_index() : marks.back().at;
  access().marks.erase_after(end);
  return end;
}

bool recorder::recover_from_bus_error(const void* address) {
  const auto [last_accessed, unmapped] = last_access;
  const auto offset =
      reinterpret_cast<uintptr_t>(address) - reinterpret_cast<uintptr_t>(last_accessed);
  return last_accessed != nullptr && unmapped == unmapped_files && offset < file_size &&
         ::mmap(last_accessed, file_size, PROT_READ | PROT_WRITE,
                MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) == last_accessed;
}

}  // namespace troupe
