#include "tools/node/kv/testing/any_machine.h"

#include <cstring>
#include <filesystem>

#include "tools/node/kv/engine/notifications.h"
#include "tools/node/kv/machine.h"
#include "tools/node/kv/rocksdb_machine.h"

namespace troupe::kv {
namespace {

constexpr uint64_t log_of_test = 4711;

std::string new_dir() {
  auto pattern = testing::TempDir() + "machine-XXXXXX";
  EXPECT_NE(::mkdtemp(pattern.data()), nullptr);
  return pattern;
}

}  // namespace

any_machine::any_machine(machine_kind kind) : kind_(kind) {
  if (kind == machine_kind::rocksdb) dir_ = new_dir();
  open();
}

any_machine::~any_machine() {
  machine_ = nullptr;
  if (!dir_.empty()) std::filesystem::remove_all(dir_);
}

void any_machine::open() {
  const auto keep = [this](auto m) {
    data_ = [at = m.get()]() -> store& { return at->data(); };
    rest_ = [at = m.get()]() -> const engine_state& { return at->rest(); };
    machine_ = std::move(m);
    machine_->set_version(version_);
  };
  services with;
  with.feed = feed_;
  if (kind_ == machine_kind::memory) return keep(std::make_unique<machine>(nullptr, nullptr, with));
  rocksdb_machine_options o;
  o.with = with;
  o.dir = dir_;
  o.incarnation = log_of_test;
  o.database = options_for_a_machine({.cache = 1 << 20, .write_buffer = 64 << 10});
  auto opened = rocksdb_machine::open(std::move(o));
  if (!opened.ok()) throw std::runtime_error(opened.status().ToString());
  keep(*std::move(opened));
}

void any_machine::reopen() {
  if (kind_ == machine_kind::memory) return;
  machine_ = nullptr;
  open();
}

absl::Status any_machine::restore(snapshot_source& from) {
  auto restored = machine_->restore(from);
  next_ = from.last().next();
  return restored;
}

std::string any_machine::apply(std::string_view command) {
  frames one;
  one.add(command);
  return std::string(*apply(one).begin());
}

frames any_machine::apply(const frames& commands) {
  frames results;
  machine_->apply(next_, commands, results);
  EXPECT_EQ(results.size(), commands.size());
  next_ += commands.size();
  return results;
}

std::string any_machine::query(std::string_view question) {
  frames results;
  machine_->query(question, results);
  EXPECT_EQ(results.size(), 1u);
  return std::string(*results.begin());
}

uint64_t any_machine::pages_in_use() {
  for (auto time = data().time(); data().collections().has_dropped();)
    set_time((time = time + 1).value);
  const auto pages = pages_of(data());
  return pages.size() - pages.count(0);
}

std::string any_machine::run(op what, const std::vector<std::string_view>& args, uint8_t flags) {
  std::string bytes;
  encode(what, flags, args, bytes);
  return is_write(what) ? apply(bytes) : query(bytes);
}

std::string encode_command(const std::vector<std::string>& words) {
  const std::vector<std::string_view> args(words.begin(), words.end());
  const invocation i{find_command(args[0]), args};
  std::string bytes;
  if (!has_opcode(*i.what) || has_ambiguous_opcode(*i.what) || !i.what->fits(args.size()) ||
      !encode_as_opcode(i, bytes))
    encode_as_words(i, bytes);
  return bytes;
}

std::string any_machine::command(const std::vector<std::string>& words) {
  const auto bytes = encode_command(words);
  return is_write(static_cast<op>(bytes[0])) ? apply(bytes) : query(bytes);
}

std::string any_machine::transaction(const std::vector<std::vector<std::string>>& commands,
                                     std::string_view guards) {
  std::vector<std::string> parts{std::string(guards)};
  for (const auto& words : commands) parts.push_back(encode_command(words));
  return run(op::transact, {parts.begin(), parts.end()});
}

void any_machine::set_limits(const node_limits& limits) {
  const node_id only[] = {node_id(1)};
  EXPECT_EQ(apply(quotas::entry_for(only[0], limits, only)), resp::ok_reply);
}

uint64_t any_machine::digest() {
  const auto source = machine_->begin_digest();
  for (;;)
    if (const auto done = source->next()) return done->value;
}

void any_machine::listen() {
  feed_->take();  // Opening the machine left a gap, behind which messages are dropped.
  feed_->has_subscribers = true;
  feed_->notifications = parse_notifications("EA").value_or(0);
}

std::vector<std::string> any_machine::events() {
  std::vector<std::string> all;
  for (const message& one : feed_->take().messages)
    all.push_back(one.channel.substr(one.channel.find(':') + 1) + " " + one.payload);
  return all;
}

std::map<std::string, std::string> contents(store& data) {
  std::vector<std::string> keys;
  const auto visit = [&](std::string_view key) { keys.emplace_back(key); };
  EXPECT_EQ(data.scan(0, UINT64_MAX, visit, [] { return true; }), 0u);
  const auto next = data.next_expiry();
  const bool all_removed = !next || next > data.time();
  EXPECT_TRUE(!all_removed || keys.size() == data.size());
  std::map<std::string, std::string> all;
  for (const auto& key : keys) all[key] = data.read(*data.find(key));
  return all;
}

std::map<uint64_t, std::string> pages_of(store& data) {
  std::map<uint64_t, std::string> all;
  const auto ledger = data.collections().find(page_id{});
  if (!ledger) return all;
  uint64_t given = 0;
  std::memcpy(&given, ledger->data(), sizeof given);
  for (uint64_t id = 0; id <= given; ++id)
    if (const auto page = data.collections().find(page_id{id})) all[id] = *page;
  return all;
}

picture picture_of(store& data, const sessions& known, const lines& waiting) {
  picture p{.data = contents(data),
            .pages = pages_of(data),
            .time = data.time(),
            .given = known.given(),
            .waiting = waiting.all()};
  for (const auto& [key, value] : p.data) p.expires[key] = data.find(key)->expires;
  for (const auto& e : known.entries())
    p.known.push_back(e.id + " " + std::to_string(e.sequence) + " " + e.answer);
  return p;
}

std::string read_all(snapshot_source& from) {
  const auto all = read_to_end(from);
  EXPECT_TRUE(all.ok()) << all.status();
  return all.value_or("");
}

std::string name_of_kind(const testing::TestParamInfo<machine_kind>& info) {
  return info.param == machine_kind::memory ? "memory" : "rocksdb";
}

}  // namespace troupe::kv
