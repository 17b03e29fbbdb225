#include "tools/node/kv/store/tree.h"

#include <algorithm>
#include <span>

#include "proto/check.h"
#include "tools/node/kv/store/store.h"
#include "tools/node/kv/store/tree_page.h"

namespace troupe::kv {
namespace {

// A page with more bytes is cut in two, unless it has one entry.
constexpr size_t largest = 1024;
// A page that has shrunk to less is joined with its neighbour, if both are no larger than `joined`.
constexpr size_t smallest = largest / 4, joined = largest / 4 * 3;
// Of one entry in a walk (meter.h).
constexpr uint64_t visit_cost = 30;

constexpr uint64_t page_overhead = sizeof(page_id) + store::overhead;

// Takes a page with its size before it.
std::string_view take_root(std::string_view& roots) {
  if (roots.empty()) return {};
  const auto size = plain_at<uint32_t>(roots.data());
  const auto page = roots.substr(sizeof size, size);
  roots.remove_prefix(sizeof size + size);
  return page;
}

void append_root(std::string_view page, std::string& roots) {
  const auto size = static_cast<uint32_t>(page.size());
  roots.append(as_bytes(size)).append(page);
}

}  // namespace

// A slot, with the bytes that it has in its page.
struct tree::slot {
  size_t begin = 0, end = sizeof(page_head);
  entry e;
  uint64_t rank = 0, count = 0;  // of the entries in it, or below

  page_id id() const { return plain_at<child>(e.value.data()).id; }
  // Steps to the next slot, at first to the first one; false at the end.
  [[gnu::always_inline]] bool next(std::string_view page) {
    if (end >= page.size()) return false;
    const char* at = &page[end];
    e.key = take_part(at, page.end());
    e.value = take_part(at, page.end());
    begin = end;
    end = at - page.data();
    rank += count;
    count = head_of(page).level == 0 ? 1 : plain_at<child>(e.value.data()).count;
    return true;
  }
};

tree::tree(pages& in, std::string_view& roots, order o)
    : in_(in), order_(o), root_(take_root(roots)) {
  if (root_.empty()) root_ = as_bytes(page_head{});
}

void tree::append_to(std::string& roots) const { append_root(root_, roots); }

uint64_t tree::size() const { return head_of(root_).count; }

bool tree::has_pages() const { return head_of(root_).level > 0; }

// -- reading --------------------------------------------------------------------------------------

tree::place tree::find(std::string_view key) const {
  in_.costs().charge_access(root_.size() + key.size());
  if (const auto again = find_again(key)) return *again;
  const wanted_key wanted(key);
  std::string_view page = root_;
  uint64_t rank = 0;
  size_t depth = 0;
  for (; head_of(page).level > 0; ++depth) {
    const stop above = search_inner(page, wanted);
    rank += above.rank;
    const page_id id = plain_at<child>(&page[above.end - sizeof(child)]).id;
    page = in_.read(id);
    if (depth < trail_.steps.size())
      trail_.steps[depth] = {id, static_cast<uint32_t>(page.size()), head_of(page).count,
                             static_cast<uint32_t>(above.end)};
  }
  const stop at = search_leaf(page, wanted, order_ == order::by_key || depth > 0);
  trail_.depth = depth <= trail_.steps.size() && in_.editor() != nullptr ? depth : 0;
  trail_.rank = rank + at.rank;
  trail_.begin = at.begin;
  trail_.end = at.end;
  slot s{.end = at.begin};
  const bool found = at.end > at.begin && s.next(page);
  return {trail_.rank, found, s.e.value};
}

std::optional<tree::place> tree::find_again(std::string_view key) const {
  if (trail_.depth == 0 || trail_.begin == trail_.end) return std::nullopt;
  slot s{.end = trail_.begin};
  if (!s.next(in_.find(trail_.steps[trail_.depth - 1].page).value_or("")) || s.e.key != key)
    return std::nullopt;
  charge_trail();
  return place{trail_.rank, true, s.e.value};
}

// As if its pages were read again: charges are the same in every store.
void tree::charge_trail() const {
  for (size_t i = 0; i < trail_.depth; ++i) in_.costs().charge_access(trail_.steps[i].size);
}

tree::entry tree::at(uint64_t rank) const {
  in_.costs().charge_access(root_.size());
  std::string_view page = root_;
  for (;;) {
    slot s;
    while (s.next(page) && s.rank + s.count <= rank) continue;
    if (head_of(page).level == 0) return s.e;
    rank -= s.rank;
    page = in_.read(s.id());
  }
}

void tree::walk(uint64_t first, absl::FunctionRef<bool(entry)> visit) const {
  in_.costs().charge_access(root_.size());
  walk(root_, first, visit);
}

// Works on copies, because `visit` may read other pages.
bool tree::walk(std::string_view page, uint64_t first, absl::FunctionRef<bool(entry)> visit) const {
  for (slot s; s.next(page);) {
    if (s.rank + s.count <= first) continue;
    if (head_of(page).level == 0) {
      in_.costs().charge(visit_cost);
      if (!visit(s.e)) return false;
    } else {
      const std::string below(in_.read(s.id()));
      if (!walk(below, first - std::min(first, s.rank), visit)) return false;
    }
  }
  return true;
}

void tree::walk_back(uint64_t last, absl::FunctionRef<bool(entry)> visit) const {
  in_.costs().charge_access(root_.size());
  walk_back(root_, last, visit);
}

bool tree::walk_back(std::string_view page, uint64_t last,
                     absl::FunctionRef<bool(entry)> visit) const {
  std::vector<slot> slots;
  for (slot s; s.next(page) && s.rank <= last;) slots.push_back(s);
  for (; !slots.empty(); slots.pop_back()) {
    const slot& s = slots.back();
    if (head_of(page).level == 0) {
      in_.costs().charge(visit_cost);
      if (!visit(s.e)) return false;
    } else {
      const std::string below(in_.read(s.id()));
      if (!walk_back(below, last - s.rank, visit)) return false;
    }
  }
  return true;
}

// -- changing -------------------------------------------------------------------------------------

// Replaces `count` entries by `added`, if there is one.
void tree::change(uint64_t first, uint64_t count, const entry* added) {
  TROUPE_CHECK(first + count <= size(), "a tree is changed where it has no entries");
  in_.costs().charge_access(2 * root_.size());
  const bool is_done = change_at_trail(first, count, added);
  trail_.depth = 0;
  if (is_done) return;
  const where at = first == 0 ? where::first : first == size() ? where::last : where::between;
  splice(root_, first, count, added, at);
  grow(at);
  while (head_of(root_).level > 0) {
    slot only;
    if (only.next(root_) && only.end < root_.size()) return;
    if (only.count == 0) {
      root_ = as_bytes(page_head{});
      return;
    }
    const page_id id = only.id();
    root_ = in_.read(id);
    in_.remove(id);
  }
}

// Has the result of splice(), but writes only the bytes that change. Returns false, and does
// nothing, if a page might be cut or joined, or get another first key.
bool tree::change_at_trail(uint64_t first, uint64_t count, const entry* added) {
  const bool at_entry = trail_.end > trail_.begin;
  if (trail_.depth == 0 || first != trail_.rank || count != (at_entry ? 1 : 0) ||
      root_.size() > largest || !keeps_first_key(added))
    return false;
  if (added != nullptr && added->key.size() + added->value.size() > largest) return false;
  std::array<char, largest + 4> room;  // NOLINT(*-member-init): only what is put there is read
  const auto bytes = added != nullptr ? put_slot(*added, room.data()) : std::string_view();
  const auto steps = std::span(trail_.steps).first(trail_.depth);
  const size_t replaced = trail_.end - trail_.begin;
  for (const auto& step : steps) {
    const size_t size = step.size + (&step == &steps.back() ? bytes.size() - replaced : 0);
    if (size > largest || (count > 0 && size < smallest)) return false;
  }
  charge_trail();
  char* const leaf = in_.editor()->patch(steps.back().page, trail_.begin, replaced, bytes);
  if ((added != nullptr) != at_entry) count_along_trail(leaf, at_entry ? -1 : 1);
  return true;
}

// Of the last page of the trail.
bool tree::keeps_first_key(const entry* added) const {
  if (trail_.begin > sizeof(page_head)) return true;
  slot first;
  return added != nullptr && trail_.end > trail_.begin &&
         first.next(in_.find(trail_.steps[trail_.depth - 1].page).value_or("")) &&
         first.e.key == added->key;
}

// Each page has its count in its head, and in its slot in the page above.
void tree::count_along_trail(char* leaf, int64_t more) {
  char* page = leaf;
  for (size_t i = trail_.depth; i-- > 0;) {
    const auto& step = trail_.steps[i];
    const uint64_t count = step.entries + more;
    set_count(page, count);
    page = i > 0 ? in_.editor()->edit(trail_.steps[i - 1].page) : root_.data();
    put_number(count, page + step.above - sizeof count);
  }
  set_count(root_, size() + more);
}

// The same for a page and what is below it. The page may become too large, or empty.
void tree::splice(std::string& page, uint64_t first, uint64_t count, const entry* added, where at) {
  const auto head = head_of(page);
  set_count(page, head.count - count + (added != nullptr ? 1 : 0));
  if (head.level == 0) {
    slot s;
    while (s.rank + s.count < first && s.next(page)) continue;
    const size_t begin = s.end;
    for (uint64_t i = 0; i < count; ++i) s.next(page);
    std::string bytes;
    if (added != nullptr) append_slot(*added, bytes);
    page.replace(begin, s.end - begin, bytes);
    return;
  }
  while (count > 0 || added != nullptr) {
    slot s;
    // What is inserted between two children comes to the end of the first.
    while (s.next(page) && s.rank + s.count < first + (count > 0 ? 1 : 0)) continue;
    const uint64_t here = std::min(count, s.rank + s.count - first);
    if (here == s.count && added == nullptr) {
      if (head.level > 1)
        in_.drop(s.id());
      else
        in_.remove(s.id());
      page.erase(s.begin, s.end - s.begin);
    } else {
      std::string below(in_.read(s.id()));
      splice(below, first - s.rank, here, added, at);
      if (here > 0 && below.size() < smallest) join_neighbour(page, s, below);
      keep_child(page, s, below, at);
    }
    count -= here;
    added = nullptr;
  }
}

// Takes the entries of the next child along, or of the one before, so that `s` stands for both.
void tree::join_neighbour(const std::string& page, slot& s, std::string& child) {
  slot other = s;
  const bool is_next = other.next(page);
  if (!is_next) {
    other = {};
    for (slot at; at.next(page) && at.begin < s.begin;) other = at;
    if (other.count == 0) return;
  }
  const auto bytes = in_.read(other.id());
  if (child.size() + bytes.size() > joined) return;
  const uint64_t count = head_of(child).count + head_of(bytes).count;
  if (is_next)
    child += bytes.substr(sizeof(page_head));
  else
    child.insert(sizeof(page_head), bytes.substr(sizeof(page_head)));
  set_count(child, count);
  in_.remove(other.id());
  has_joined_ |= &page == &root_;
  s.begin = std::min(s.begin, other.begin);
  s.end = std::max(s.end, other.end);
}

// Writes a changed child, in several pages if it is too large, and what `page` says about it.
void tree::keep_child(std::string& page, slot s, std::string_view child, where at) {
  std::vector<std::string> parts;
  if (child.size() > largest) {
    cut(child, at, parts);
    child = parts[0];
  }
  in_.write(s.id(), child);
  std::string slots;
  append_child(child, s.id(), slots);
  for (size_t i = 1; i < parts.size(); ++i) append_child(parts[i], in_.add(parts[i]), slots);
  page.replace(s.begin, s.end - s.begin, slots);
}

// Makes the tree higher as long as its root is too large.
void tree::grow(where at) {
  if (root_.size() > largest && order_ == order::by_arrival && head_of(root_).level == 0) {
    sort(root_);
    at = where::between;
  }
  while (root_.size() > largest) {
    std::vector<std::string> parts;
    cut(root_, at, parts);
    if (parts.size() == 1) return;
    const auto head = head_of(root_);
    root_ = as_bytes(page_head{head.level + 1, head.count});
    for (const auto& part : parts) append_child(part, in_.add(part), root_);
  }
}

void tree::append_child(std::string_view page, page_id id, std::string& out) {
  slot first;
  first.next(page);
  append_slot({first.e.key, as_bytes(child{id, head_of(page).count})}, out);
}

void tree::sort(std::string& page) {
  std::vector<entry> all;
  for (slot s; s.next(page);) all.push_back(s.e);
  std::ranges::sort(all, {}, &entry::key);
  std::string sorted(as_bytes(head_of(page)));
  for (const entry& e : all) append_slot(e, sorted);
  page = std::move(sorted);
}

// Cuts a page into some that are not too large. `at` is where the tree has changed. If that is an
// end, the next entries will come there, too: the cut is beside it, and the other pages stay full.
void tree::cut(std::string_view page, where at, std::vector<std::string>& parts) {
  std::vector<slot> slots(1);
  while (page.size() > largest && slots.back().next(page)) slots.push_back(slots.back());
  slots.pop_back();
  const auto head = head_of(page);
  // Pages that name a single child would not make the tree narrower, however long its key is.
  const size_t least = head.level == 0 ? 1 : 2;
  if (slots.size() < 2 * least) {
    parts.emplace_back(page);
    return;
  }
  const auto half = std::ranges::upper_bound(slots, page.size() / 2, {}, &slot::end);
  const size_t most = slots.size() - least;
  const size_t left = at == where::first  ? least
                      : at == where::last ? most
                                          : std::clamp<size_t>(half - slots.begin(), least, most);
  const uint64_t count = slots[left].rank;
  const auto part = [&](uint64_t entries, size_t begin, size_t end) {
    std::string bytes(as_bytes(page_head{head.level, static_cast<uint32_t>(entries)}));
    cut(bytes.append(page.substr(begin, end - begin)), where::between, parts);
  };
  part(count, sizeof head, slots[left].begin);
  part(head.count - count, slots[left].begin, page.size());
}

// -- whole trees ----------------------------------------------------------------------------------

std::string tree::copy_of(pages& in, std::string_view page) {
  const auto head = head_of(page);
  if (head.level == 0) return std::string(page);
  std::string copy(as_bytes(head));
  for (slot s; s.next(page);) {
    const auto below = copy_of(in, std::string(in.read(s.id())));
    append_child(below, in.add(below), copy);
  }
  return copy;
}

std::string tree::copy(pages& in, std::string_view roots) {
  std::string copies;
  while (!roots.empty()) append_root(copy_of(in, take_root(roots)), copies);
  return copies;
}

std::string_view tree::first_key(std::string_view roots, size_t number) {
  for (; number > 0; --number) take_root(roots);
  slot first;
  first.next(take_root(roots));
  return first.e.key;
}

uint64_t tree::bytes_below(pages& in, std::string_view page, uint64_t samples) {
  if (head_of(page).level == 0) return 0;
  uint64_t bytes = 0, entries = 0, seen = 0;
  // The first child may be nearly empty, so it is no sample by itself.
  for (slot s; seen <= samples && s.next(page); ++seen) {
    const std::string below(in.read(s.id()));
    bytes += below.size() + page_overhead + bytes_below(in, below, samples);
    entries += s.count;
  }
  return static_cast<uint64_t>(__uint128_t{bytes} * head_of(page).count / entries);
}

uint64_t tree::bytes_in_pages(pages& in, std::string_view roots, uint64_t samples) {
  uint64_t bytes = 0;
  while (!roots.empty()) bytes += bytes_below(in, take_root(roots), samples);
  return bytes;
}

void tree::drop(pages& in, std::string_view roots) {
  while (!roots.empty()) {
    const auto page = take_root(roots);
    if (head_of(page).level > 0) in.drop(in.add(page));
  }
}

void tree::remove_dropped(pages& in, size_t most) {
  for (size_t removed = 0; removed < most && in.has_dropped(); ++removed) {
    const auto page = in.take_dropped();
    for (slot s; s.next(page); ++removed) {
      if (head_of(page).level > 1)
        in.drop(s.id());
      else
        in.remove(s.id());
    }
  }
}

}  // namespace troupe::kv
