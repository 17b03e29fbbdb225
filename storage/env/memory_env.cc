#include "storage/env/memory_env.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "proto/check.h"
#include "storage/env/cached_content.h"
#include "storage/env/name_tree.h"
#include "storage/env/survival.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

absl::Status power_error() { return absl::AbortedError("the power is off"); }

}  // namespace

struct memory_env::inode {
  cached_content content;
  bad_sectors bad;
  uint64_t allocated = 0;
  bool is_dir = false;
  bool locked = false;
  bool linked = false;  // it may have several names
  uint64_t holders = 0;
  bool claimed = false;

  uint64_t size() const { return content.bytes().size(); }
  uint64_t cost() const { return std::max(size(), allocated); }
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
    TROUPE_TRY(io_error("write", node_->bad.read_before_write(offset, offset + bytes.size(),
                                                              env_.folio_size_, env_.bad_reads_)));
    const uint64_t fits = room_for(offset + bytes.size());
    const bool full = fits < offset + bytes.size();
    if (full) bytes = bytes.substr(0, fits > offset ? fits - offset : 0);
    node_->content.write(offset, bytes);
    node_->bad.overwrite(offset, offset + bytes.size(), node_->size());
    if (full) return full_error();
    return env_.power();
  }

  absl::StatusOr<std::string> read(uint64_t offset, uint64_t length) override {
    return read_in_units(offset, length, env_.folio_size_);
  }

  absl::StatusOr<std::string> read_uncached(uint64_t offset, uint64_t length) override {
    return read_in_units(offset, length, memory_sector_size);
  }

  absl::StatusOr<uint64_t> size() override {
    TROUPE_TRY(look("size"));
    return node_->size();
  }

  uint64_t block_size() const override { return memory_sector_size; }

  void uncache(uint64_t offset, uint64_t length) override {
    if (alive().ok()) node_->content.uncache(offset, offset + length);
  }

  absl::Status truncate(uint64_t size) override {
    TROUPE_TRY(enter("truncate"));
    if (size < node_->size())
      TROUPE_TRY(io_error("write", node_->bad.change_at(size, env_.bad_reads_)));
    if (room_for(size) < size) return full_error();
    node_->content.truncate(size);
    node_->bad.erase_from(size);
    node_->allocated = std::min(node_->allocated, size);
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
      if (alive().ok()) node_->content.fail_sync(env_.calls_, env_.lost_stays_unwritten_);
      return s;
    }
    TROUPE_TRY(env_.power());
    node_->content.sync();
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
    auto bytes =
        offset < node_->size() ? node_->content.bytes().substr(offset, length) : std::string();
    if (bytes.empty()) return bytes;
    TROUPE_TRY(
        io_error("read", node_->bad.read(offset, offset + bytes.size(), unit, env_.bad_reads_)));
    return bytes;
  }

  absl::Status io_error(const char* call, std::optional<uint64_t> failed_at) const {
    if (!failed_at) return absl::OkStatus();
    return absl::UnknownError(
        absl::StrCat(call, " at ", *failed_at, " of ", path(), ": Input/output error"));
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
    : env(), bad_reads_(from.bad_reads_), folio_size_(from.folio_size_) {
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
  for (const auto& [path, bytes] : from.mapped_)
    mapped_[path] = std::make_shared<std::string>(*bytes);
  for (const auto& [path, node] : from.live_) live_[path] = copy_of(node);
  for (const auto& [path, node] : from.durable_) durable_[path] = copy_of(node);
  for (auto change : from.unsynced_) {
    change.node = copy_of(change.node);
    unsynced_.push_back(std::move(change));
  }
}

memory_env::~memory_env() = default;

absl::StatusOr<std::shared_ptr<void>> memory_env::map(const std::string& path, size_t size) {
  auto& bytes = mapped_[path];
  if (!bytes || bytes->size() < size) bytes = std::make_shared<std::string>(size, '\0');
  return std::shared_ptr<void>(bytes, bytes->data());
}

void memory_env::crash(uint64_t seed) {
  survival fate(seed);
  for (const auto& change : unsynced_)
    if (fate.keeps()) apply(change, durable_);
  unsynced_.clear();
  for (auto& [path, node] : durable_) {
    bool ended = false;
    const auto keeps = [&] { return files_in_order_ ? fate.keeps_after(&ended) : fate.keeps(); };
    node->content.crash(keeps);
    node->allocated = 0;
    node->locked = node->claimed = false;
  }
  for (auto& [path, bytes] : mapped_) {
    bytes = std::make_shared<std::string>(*bytes);
    for (size_t at = 0; at < bytes->size(); at += memory_sector_size)
      if (!fate.keeps()) bytes->replace(at, memory_sector_size, memory_sector_size, '\0');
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
  if (found == live_.end() || offset >= found->second->size()) return false;
  found->second->bad.add(offset, kind);
  return true;
}

// A crash may bring back a file whose removal is not durable.
void memory_env::mend_sectors(const std::function<bool(const std::string&)>& is_chosen) {
  for (const auto* all : {&live_, &durable_})
    for (const auto& [path, node] : *all)
      if (is_chosen(path)) node->bad.erase_from(0);
}

bool memory_env::has_bad_sectors() const {
  const auto is_bad = [](const auto& name) { return !name.second->bad.empty(); };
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
    if (!path.starts_with(dir + "/") || node->content.is_synced()) continue;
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
