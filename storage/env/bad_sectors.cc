#include "storage/env/bad_sectors.h"

#include <algorithm>

#include "storage/env/survival.h"

namespace troupe::storage {

// A phase outlasts the attempts of one reader, or repeated reads would hide the fault.
bool bad_sector_reads::fails(sector_fault kind) {
  constexpr uint64_t phase = 7;
  const bool failed =
      kind == sector_fault::lasting || random_bits(flaky_reads_++ / phase).below(3) != 0;
  failures_ += failed ? 1 : 0;
  return failed;
}

void bad_sectors::overwrite(uint64_t begin, uint64_t end, uint64_t size) {
  std::erase_if(faults_, [&](const auto& bad) {
    return begin <= bad.first && std::min(bad.first + memory_sector_size, size) <= end;
  });
}

std::optional<uint64_t> bad_sectors::read(uint64_t begin, uint64_t end, uint64_t unit,
                                          bad_sector_reads& reads) const {
  const auto last = faults_.lower_bound((end + unit - 1) / unit * unit);
  for (auto bad = faults_.lower_bound(begin - (begin % unit)); bad != last; ++bad)
    if (reads.fails(bad->second)) return bad->first;
  return std::nullopt;
}

std::optional<uint64_t> bad_sectors::change_at(uint64_t edge, bad_sector_reads& reads) {
  const auto bad = faults_.find(sector_of(edge));
  if (bad == faults_.end() || bad->first == edge) return std::nullopt;
  if (reads.fails(bad->second)) return edge;
  faults_.erase(bad);
  return std::nullopt;
}

std::optional<uint64_t> bad_sectors::read_before_write(uint64_t begin, uint64_t end,
                                                       uint64_t folio_size,
                                                       bad_sector_reads& reads) {
  for (const uint64_t edge : {begin, end})
    if (const auto failed = change_at(edge, reads)) return failed;
  const bool is_aligned = sector_of(begin) == begin && sector_of(end) == end;
  if (folio_size == memory_sector_size || is_aligned) return std::nullopt;
  for (uint64_t at = sector_of(begin); at < end && !empty(); at += memory_sector_size)
    if (const auto failed = change_at(at + 1, reads)) return failed;
  return std::nullopt;
}

}  // namespace troupe::storage
