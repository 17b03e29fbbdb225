#include "storage/env/memory_env.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "proto/check.h"
#include "storage/env/name_tree.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

absl::Status power_error() { return absl::AbortedError("the power is off"); }

// splitmix64 is random enough to decide what survives.
class random_bits {
 public:
  explicit random_bits(uint64_t seed) : state_(seed) {}
  uint64_t below(uint64_t n) {
    uint64_t z = (state_ += 0x9e3779b97f4a7c15);
    z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9;
    z = (z ^ (z >> 27)) * 0x94d049bb133111eb;
    return (z ^ (z >> 31)) % n;
  }

 private:
  uint64_t state_;
};

// Decides what survives a crash of all that is unsynced: anything from nothing to everything.
class survival {
 public:
  explicit survival(uint64_t seed) : random_(seed), quarters_(random_.below(5)) {}
  bool keeps() { return random_.below(4) < quarters_; }
  // The same for changes that survive only in order: after the first false, `ended` keeps it false.
  bool keeps_after(bool* ended) {
    *ended = *ended || quarters_ == 0 || (quarters_ < 4 && random_.below(4u << quarters_) == 0);
    return !*ended;
  }

 private:
  random_bits random_;
  uint64_t quarters_;
};

// A write, or a truncation to `offset`.
struct change {
  bool cuts;
  uint64_t offset;
  std::string bytes;
};

void put(std::string& content, uint64_t offset, std::string_view bytes) {
  if (content.size() < offset + bytes.size()) content.resize(offset + bytes.size());
  content.replace(offset, bytes.size(), bytes);
}

void apply_all(const change& c, std::string& content) {
  if (c.cuts)
    content.resize(c.offset);
  else
    put(content, c.offset, c.bytes);
}

void for_each_sector(const change& c, const auto& visit) {
  constexpr uint64_t sector = memory_env::sector_size;
  for (uint64_t at = c.offset, end = c.offset + c.bytes.size(); at < end;) {
    const uint64_t next = std::min(end, (at / sector + 1) * sector);
    visit(at, std::string_view(c.bytes).substr(at - c.offset, next - at));
    at = next;
  }
}

void apply_survivors(const change& c, std::string& content, const std::function<bool()>& keeps) {
  if (c.cuts && keeps()) content.resize(c.offset);
  for_each_sector(c, [&](uint64_t at, std::string_view bytes) {
    if (keeps()) put(content, at, bytes);
  });
}

}  // namespace

struct memory_env::inode {
  std::string live;
  std::string durable;
  std::vector<change> unsynced;
  std::map<uint64_t, sector_fault> bad_sectors;  // by offset
  std::set<uint64_t> unwritten;  // the offsets of sectors whose writes stay in the cache
  uint64_t allocated = 0;
  bool is_dir = false;
  bool locked = false;
  bool linked = false;  // it may have several names
  uint64_t holders = 0;
  bool claimed = false;

  // Some sectors reach the disk, and the others never will. Changes of the size stay pending.
  void fail_sync(uint64_t seed, bool lost_stays_unwritten) {
    survival fate(seed);
    for (const auto& c : std::exchange(unsynced, {})) {
      if (c.cuts) unsynced.push_back(c);
      for_each_sector(c, [&](uint64_t at, std::string_view bytes) {
        if (fate.keeps())
          unsynced.push_back({false, at, std::string(bytes)});
        else if (lost_stays_unwritten && at < live.size())
          unwritten.insert(at - at % sector_size);
      });
    }
    unsynced.push_back({true, live.size(), {}});
  }
  void add_write(change c) {
    if (unwritten.empty()) return unsynced.push_back(std::move(c));
    for_each_sector(c, [&](uint64_t at, std::string_view bytes) {
      if (!unwritten.contains(at - at % sector_size))
        unsynced.push_back({false, at, std::string(bytes)});
    });
    unsynced.push_back({true, live.size(), {}});
  }
  // The unwritten sectors from `begin` to `end` show what the disk has.
  void drop_unwritten(uint64_t begin, uint64_t end) {
    if (unwritten.empty()) return;
    auto on_disk = durable;
    for (const auto& c : unsynced) apply_all(c, on_disk);
    on_disk.resize(live.size());
    std::erase_if(unwritten, [&](uint64_t at) {
      const bool is_dropped = begin < at + sector_size && at < end;
      if (is_dropped) put(live, at, std::string_view(on_disk).substr(at, sector_size));
      return is_dropped;
    });
  }
  // The bytes from `begin` to `end` were written.
  void renew_sectors(uint64_t begin, uint64_t end) {
    std::erase_if(bad_sectors, [&](const auto& bad) {
      return begin <= bad.first && std::min<uint64_t>(bad.first + sector_size, live.size()) <= end;
    });
  }
  uint64_t cost() const { return std::max<uint64_t>(live.size(), allocated); }
};

class memory_file final : public file {
 public:
  memory_file(std::string path, memory_env& owner, std::shared_ptr<memory_env::inode> node)
      : file(std::move(path)), env_(owner), node_(std::move(node)), generation_(env_.generation_) {}
  ~memory_file() override {
    node_->holders -= holds_ ? 1 : 0;
    if (claims_) node_->claimed = false;
  }

  absl::Status write(uint64_t offset, std::string_view bytes) override {
    TROUPE_TRY(enter("write"));
    TROUPE_TRY(read_before_write(offset, offset + bytes.size()));
    const uint64_t fits = room_for(offset + bytes.size());
    const bool full = fits < offset + bytes.size();
    if (full) bytes = bytes.substr(0, fits > offset ? fits - offset : 0);
    put(node_->live, bytes.empty() ? 0 : offset, bytes);
    node_->renew_sectors(offset, offset + bytes.size());
    node_->add_write({false, offset, std::string(bytes)});
    if (full) return full_error();
    return env_.power();
  }

  absl::StatusOr<std::string> read(uint64_t offset, uint64_t length) override {
    return read_in_units(offset, length, env_.folio_size_);
  }

  absl::StatusOr<std::string> read_uncached(uint64_t offset, uint64_t length) override {
    return read_in_units(offset, length, memory_env::sector_size);
  }

  absl::StatusOr<uint64_t> size() override {
    TROUPE_TRY(look("size"));
    return node_->live.size();
  }

  uint64_t block_size() const override { return memory_env::sector_size; }

  void uncache(uint64_t offset, uint64_t length) override {
    if (alive().ok()) node_->drop_unwritten(offset, offset + length);
  }

  absl::Status truncate(uint64_t size) override {
    TROUPE_TRY(enter("truncate"));
    if (size < node_->live.size()) TROUPE_TRY(read_rest_of_sector(size));
    if (room_for(size) < size) return full_error();
    node_->live.resize(size);
    node_->bad_sectors.erase(node_->bad_sectors.lower_bound(size), node_->bad_sectors.end());
    node_->unwritten.erase(node_->unwritten.lower_bound(size), node_->unwritten.end());
    node_->allocated = std::min(node_->allocated, size);
    node_->unsynced.push_back({true, size, {}});
    return env_.power();
  }

  absl::Status allocate(uint64_t size) override {
    TROUPE_TRY(enter("allocate"));
    if (room_for(size) < size) return full_error();
    node_->allocated = std::max(node_->allocated, size);
    return env_.power();
  }

  absl::Status sync() override {
    if (auto s = enter("sync"); !s.ok()) {
      if (alive().ok()) node_->fail_sync(env_.calls_, env_.lost_stays_unwritten_);
      return s;
    }
    TROUPE_TRY(env_.power());
    for (const auto& c : node_->unsynced) apply_all(c, node_->durable);
    node_->unsynced.clear();
    return absl::OkStatus();
  }

  absl::Status hold() override {
    if (node_->claimed) return absl::NotFoundError(absl::StrCat("open ", path(), ": not found"));
    node_->holders += std::exchange(holds_, true) ? 0 : 1;
    return absl::OkStatus();
  }
  bool claim() override { return node_->holders == 0 && (node_->claimed = claims_ = true); }
  bool has_name() override {
    return node_->linked &&
           std::ranges::any_of(env_.live_, [&](const auto& name) { return name.second == node_; });
  }

  absl::StatusOr<std::unique_ptr<file>> open_beside(const std::string& name) override {
    TROUPE_TRY(alive());
    return env_.open(path_beside(name), open_mode::reading);
  }

 private:
  absl::Status alive() const {
    return generation_ == env_.generation_ ? env_.power() : power_error();
  }

  absl::Status enter(std::string_view call) {
    TROUPE_TRY(alive());
    return env_.enter(call, path());
  }

  absl::Status look(std::string_view call) const {
    TROUPE_TRY(alive());
    return env_.look(call, path());
  }

  absl::StatusOr<std::string> read_in_units(uint64_t offset, uint64_t length, uint64_t unit) {
    TROUPE_TRY(look("read"));
    auto bytes = offset < node_->live.size() ? node_->live.substr(offset, length) : std::string();
    if (bytes.empty()) return bytes;
    const uint64_t end = (offset + bytes.size() + unit - 1) / unit * unit;
    const auto& all = node_->bad_sectors;
    for (auto bad = all.lower_bound(offset - offset % unit); bad != all.lower_bound(end); ++bad)
      if (env_.fails(bad->second))
        return absl::UnknownError(
            absl::StrCat("read at ", bad->first, " of ", path(), ": Input/output error"));
    return bytes;
  }

  // A change that begins or ends within a sector needs the sector's other bytes. Then all of the
  // sector is written.
  absl::Status read_rest_of_sector(uint64_t edge) {
    const auto bad = node_->bad_sectors.find(edge - edge % memory_env::sector_size);
    if (bad == node_->bad_sectors.end() || bad->first == edge) return absl::OkStatus();
    if (env_.fails(bad->second))
      return absl::UnknownError(
          absl::StrCat("write at ", edge, " of ", path(), ": Input/output error"));
    node_->bad_sectors.erase(bad);
    return absl::OkStatus();
  }

  // With large folios, XFS reads all that an unaligned write covers.
  absl::Status read_before_write(uint64_t begin, uint64_t end) {
    constexpr uint64_t sector = memory_env::sector_size;
    TROUPE_TRY(read_rest_of_sector(begin));
    TROUPE_TRY(read_rest_of_sector(end));
    if (env_.folio_size_ == sector || (begin % sector == 0 && end % sector == 0))
      return absl::OkStatus();
    for (uint64_t at = begin - begin % sector; at < end && !node_->bad_sectors.empty();
         at += sector)
      TROUPE_TRY(read_rest_of_sector(at + 1));
    return absl::OkStatus();
  }

  // The size that this file can have on the disk, at most `wanted`.
  uint64_t room_for(uint64_t wanted) const {
    const uint64_t cost = node_->cost();
    return wanted <= cost ? wanted : cost + std::min(wanted - cost, env_.left());
  }

  absl::Status full_error() const {
    return absl::ResourceExhaustedError(absl::StrCat("write ", path(), ": the disk is full"));
  }

  memory_env& env_;
  const std::shared_ptr<memory_env::inode> node_;
  const uint64_t generation_;
  bool holds_ = false, claims_ = false;
};

class memory_lock final : public dir_lock {
 public:
  memory_lock(memory_env& owner, std::shared_ptr<memory_env::inode> dir)
      : env_(owner), dir_(std::move(dir)), generation_(env_.generation_) {
    dir_->locked = true;
  }
  ~memory_lock() override {
    if (generation_ == env_.generation_) dir_->locked = false;
  }

 private:
  memory_env& env_;
  const std::shared_ptr<memory_env::inode> dir_;
  const uint64_t generation_;
};

memory_env::memory_env() = default;

memory_env::memory_env(const memory_env& from)
    : env(),
      bad_reads_(from.bad_reads_),
      flaky_reads_(from.flaky_reads_),
      folio_size_(from.folio_size_) {
  // A file may have a live name, a durable name and unsynced ones: all must share one copy.
  std::map<const inode*, std::shared_ptr<inode>> copies;
  const auto copy_of = [&](const std::shared_ptr<inode>& node) {
    auto& copy = copies[node.get()];
    if (node && !copy) {
      copy = std::make_shared<inode>(*node);
      copy->locked = copy->claimed = false;
      copy->holders = 0;
    }
    return copy;
  };
  for (const auto& [path, node] : from.live_) live_[path] = copy_of(node);
  for (const auto& [path, node] : from.durable_) durable_[path] = copy_of(node);
  for (auto change : from.unsynced_) {
    change.node = copy_of(change.node);
    unsynced_.push_back(std::move(change));
  }
}

memory_env::~memory_env() = default;

void memory_env::crash(uint64_t seed) {
  survival fate(seed);
  for (const auto& change : unsynced_)
    if (fate.keeps()) apply(change, durable_);
  unsynced_.clear();
  for (auto& [path, node] : durable_) {
    bool ended = false;
    const auto keeps = [&] { return files_in_order_ ? fate.keeps_after(&ended) : fate.keeps(); };
    for (const auto& c : node->unsynced) apply_survivors(c, node->durable, keeps);
    node->unsynced.clear();
    node->unwritten.clear();
    node->live = node->durable;
    node->allocated = 0;
    node->locked = node->claimed = false;
  }
  live_ = durable_;
  fault_ = nullptr;
  read_fault_ = nullptr;
  power_off_call_ = 0;
  power_off_ = false;
  ++generation_;
}

void memory_env::power_off_at(uint64_t call) { power_off_call_ = calls_ + call; }

bool memory_env::spoil_sector(const std::string& path, uint64_t offset, sector_fault kind) {
  const auto found = live_.find(path);
  if (found == live_.end() || offset >= found->second->live.size()) return false;
  found->second->bad_sectors[offset - offset % sector_size] = kind;
  return true;
}

// A phase outlasts the attempts of one reader, or repeated reads would hide the fault.
bool memory_env::fails(sector_fault kind) {
  constexpr uint64_t phase = 7;
  const bool failed = kind == sector_fault::lasting || random_bits(flaky_reads_++ / phase).below(3);
  bad_reads_ += failed ? 1 : 0;
  return failed;
}

// A crash may bring back a file whose removal is not durable.
void memory_env::mend_sectors(const std::function<bool(const std::string&)>& is_chosen) {
  for (const auto* all : {&live_, &durable_})
    for (const auto& [path, node] : *all)
      if (is_chosen(path)) node->bad_sectors.clear();
}

bool memory_env::has_bad_sectors() const {
  const auto is_bad = [](const auto& name) { return !name.second->bad_sectors.empty(); };
  return std::ranges::any_of(live_, is_bad) || std::ranges::any_of(durable_, is_bad);
}

uint64_t memory_env::used() const {
  uint64_t sum = 0;
  std::set<const inode*> seen;
  for (const auto& [path, node] : live_)
    if (!node->linked || seen.insert(node.get()).second) sum += node->cost();
  return sum;
}

uint64_t memory_env::left() const {
  constexpr auto unlimited = std::numeric_limits<uint64_t>::max();
  return capacity_ == unlimited ? unlimited : capacity_ - std::min(capacity_, used());
}

absl::Status memory_env::enter(std::string_view call, const std::string& path) {
  TROUPE_TRY(power());
  power_off_ = ++calls_ == power_off_call_;
  return fault_ ? fault_(call, path) : absl::OkStatus();
}

absl::Status memory_env::look(std::string_view call, const std::string& path) const {
  TROUPE_TRY(power());
  return read_fault_ ? read_fault_(call, path) : absl::OkStatus();
}

absl::Status memory_env::power() const { return power_off_ ? power_error() : absl::OkStatus(); }

absl::Status memory_env::require_dir(const std::string& path) const {
  if (is_dir(path)) return absl::OkStatus();
  return absl::NotFoundError(absl::StrCat("directory ", path, ": no such directory"));
}

bool memory_env::is_dir(const std::string& path) const {
  const auto found = live_.find(path);
  return found != live_.end() && found->second->is_dir;
}

void memory_env::apply(const entry_change& change, names& to) {
  if (change.moves_dir()) {
    const auto moved = take_tree(to, change.gone);
    const auto other = change.exchanges ? take_tree(to, change.name) : names();
    put_tree(moved, change.name, to);
    put_tree(other, change.gone, to);
    return;
  }
  if (!change.gone.empty()) to.erase(change.gone);
  if (!change.name.empty()) to[change.name] = change.node;
}

void memory_env::change_entry(entry_change change) {
  const auto meets = [](const entry_change& moved, const entry_change& other) {
    return moved.moves_dir() && (within(other.dir, moved.gone) || within(other.dir, moved.name));
  };
  std::erase_if(unsynced_, [&](const entry_change& before) {
    TROUPE_CHECK(!meets(change, before), "a directory is renamed when the names in it are durable");
    if (!meets(before, change)) return false;
    apply(before, durable_);
    return true;
  });
  apply(change, live_);
  unsynced_.push_back(std::move(change));
}

absl::StatusOr<std::unique_ptr<file>> memory_env::open(const std::string& path, open_mode mode) {
  auto found = live_.find(path);
  if (mode != open_mode::create) {
    TROUPE_TRY(look("open", path));
    if (found == live_.end())
      return absl::NotFoundError(absl::StrCat("open ", path, ": not found"));
    return std::make_unique<memory_file>(path, *this, found->second);
  }
  TROUPE_TRY(power());
  TROUPE_TRY(require_dir(parent_of(path)));
  if (found != live_.end()) return absl::AlreadyExistsError(absl::StrCat("create ", path));
  TROUPE_TRY(enter("open", path));
  auto node = std::make_shared<inode>();
  change_entry({parent_of(path), "", path, node});
  TROUPE_TRY(power());
  return std::make_unique<memory_file>(path, *this, std::move(node));
}

absl::Status memory_env::remove(const std::string& path) {
  if (!power_off_ && live_.count(path) == 0)
    return absl::NotFoundError(absl::StrCat("remove ", path, ": not found"));
  TROUPE_TRY(enter("remove", path));
  change_entry({parent_of(path), path, "", nullptr});
  return power();
}

absl::Status memory_env::rename(const std::string& from, const std::string& to) {
  if (!power_off_ && is_dir(from) && live_.contains(to))
    return absl::AlreadyExistsError(absl::StrCat("rename to ", to, " of ", from));
  return move("rename", from, to);
}

absl::Status memory_env::exchange(const std::string& a, const std::string& b) {
  if (auto s = require_dir(b); !power_off_ && !s.ok()) return s;
  return move("exchange", a, b);
}

absl::Status memory_env::link(const std::string& from, const std::string& to) {
  TROUPE_TRY(power());
  const auto found = live_.find(from);
  if (found == live_.end() || found->second->is_dir)
    return absl::NotFoundError(absl::StrCat("link ", to, " to ", from, ": not found"));
  TROUPE_TRY(require_dir(parent_of(to)));
  if (live_.contains(to)) return absl::AlreadyExistsError(absl::StrCat("link ", to));
  TROUPE_TRY(enter("link", to));
  found->second->linked = true;
  change_entry({parent_of(to), "", to, found->second});
  return power();
}

absl::Status memory_env::move(const char* call, const std::string& from, const std::string& to) {
  const auto found = live_.find(from);
  if (!power_off_ && found == live_.end())
    return absl::NotFoundError(absl::StrCat(call, " ", from, ": not found"));
  TROUPE_TRY(enter(call, from));
  auto node = found->second->is_dir ? nullptr : found->second;
  change_entry({parent_of(from), from, to, std::move(node), call == std::string_view("exchange")});
  return power();
}

absl::Status memory_env::create_dirs(const std::string& path) {
  TROUPE_TRY(enter("create_dirs", path));
  for (std::string at = path; !at.empty() && at != "." && !is_dir(at); at = parent_of(at)) {
    live_[at] = durable_[at] = std::make_shared<inode>();
    live_[at]->is_dir = true;
  }
  return power();
}

absl::StatusOr<std::vector<std::string>> memory_env::list(const std::string& dir) {
  return entries(dir, false);
}

absl::StatusOr<std::vector<std::string>> memory_env::list_dirs(const std::string& dir) {
  return entries(dir, true);
}

absl::StatusOr<std::vector<std::string>> memory_env::entries(const std::string& dir,
                                                             bool dirs) const {
  TROUPE_TRY(look("list", dir));
  TROUPE_TRY(require_dir(dir));
  std::vector<std::string> names;
  for (const auto& [path, node] : live_)
    if (node->is_dir == dirs && parent_of(path) == dir)
      names.push_back(path.substr(dir.size() + 1));
  return names;
}

absl::Status memory_env::sync_dir(const std::string& dir) {
  TROUPE_TRY(enter("sync_dir", dir));
  TROUPE_TRY(power());
  TROUPE_TRY(require_dir(dir));
  const auto durable = [&](const entry_change& change) {
    if (change.dir != dir) return false;
    apply(change, durable_);
    return true;
  };
  unsynced_.erase(std::remove_if(unsynced_.begin(), unsynced_.end(), durable), unsynced_.end());
  return absl::OkStatus();
}

absl::Status memory_env::sync_together(const std::string& dir,
                                       absl::FunctionRef<absl::Status()> write) {
  TROUPE_TRY(write());
  for (const auto& [path, node] : live_) {
    if (!path.starts_with(dir + "/") || node->unsynced.empty()) continue;
    TROUPE_TRY_LET(const auto changed, open(path, open_mode::existing));
    TROUPE_TRY(changed->sync());
  }
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<dir_lock>> memory_env::lock_dir(const std::string& dir) {
  TROUPE_TRY(power());
  TROUPE_TRY(require_dir(dir));
  const auto& node = live_.at(dir);
  if (node->locked)
    return absl::FailedPreconditionError(
        absl::StrCat("directory ", dir, " is in use by another process"));
  return std::make_unique<memory_lock>(*this, node);
}

}  // namespace troupe::storage
