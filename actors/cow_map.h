// An ordered map for the large parts of a replicated actor's state.
//
// It is a B+ tree whose copies share their nodes until one of them changes: a copy takes constant
// time. So snapshots and digests read a copy in small steps, while the handlers go on.
//
// Iterators only read. They and references stay valid as in a std::map, and show later changes,
// whether or not a copy shares the entry: a handler must not notice a snapshot. Only a `Value&`
// must not be written to after the map was copied. A map and its copies belong to one thread at a
// time.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <initializer_list>
#include <iterator>
#include <memory>
#include <stdexcept>
#include <utility>
#include <vector>

namespace troupe {

template <class Key, class Value, class Less = std::less<Key>>
class cow_map {
  struct cell;
  struct node;
  struct tree;
  using node_ptr = std::shared_ptr<node>;
  // A position in the order of keys. All searches take this one type, so they are compiled once.
  struct position {
    const Key* key = nullptr;  // null: before all keys
    bool is_after_key = false;

    bool follows(const Key& other) const {
      return key != nullptr && (is_after_key ? !Less()(*key, other) : Less()(other, *key));
    }
    bool follows(const std::shared_ptr<cell>& c) const { return follows(c->entry->first); }
  };
  static position below(const Key& key) { return {&key, false}; }
  static position not_above(const Key& key) { return {&key, true}; }

  struct place {
    const node* leaf = nullptr;  // null: the end
    size_t at = 0;

    cell& get() const { return *leaf->cells[at]; }
  };

 public:
  using key_type = Key;
  using mapped_type = Value;
  using value_type = std::pair<Key, Value>;

  class const_iterator {
   public:
    using iterator_category = std::forward_iterator_tag;
    using value_type = cow_map::value_type;
    using difference_type = std::ptrdiff_t;

    const_iterator() = default;

    const value_type& operator*() const { return *entry_; }
    const value_type* operator->() const { return entry_; }
    const_iterator& operator++() {
      const bool is_in_place = changes_ == tree_->changes;
      if (is_in_place && place_.at + 1 < place_.leaf->cells.size())
        return *this = tree_->iterator_at({place_.leaf, place_.at + 1});
      return *this = tree_->iterator_at(seek(tree_->root.get(), not_above(entry_->first)));
    }
    const_iterator operator++(int) { return std::exchange(*this, ++const_iterator(*this)); }
    bool operator==(const const_iterator& other) const { return entry_ == other.entry_; }

   private:
    friend cow_map;
    const_iterator(tree* of, place where)
        : tree_(of), entry_(where.get().entry.get()), place_(where), changes_(of->changes) {}

    tree* tree_ = nullptr;
    const value_type* entry_ = nullptr;
    place place_;  // valid while the tree has had `changes_` changes
    size_t changes_ = 0;
  };
  using iterator = const_iterator;

  // Reads the entries as they were when it was made. It frees those that the map has replaced since
  // as it goes, and not all at its end.
  class reader {
   public:
    explicit reader(const cow_map& of) {
      if (of.tree_) stack_.push_back(of.tree_->root);
    }

    // Calls `visit` with the next few entries. False when there are no more.
    template <class Visit>
    bool next(Visit visit) {
      if (stack_.empty()) return false;
      const auto top = std::move(stack_.back());
      stack_.pop_back();
      stack_.insert(stack_.end(), top->children.rbegin(), top->children.rend());
      for (const auto& c : top->cells) visit(std::as_const(*c->entry));
      return true;
    }

   private:
    std::vector<node_ptr> stack_;
  };

  cow_map() = default;
  cow_map(std::initializer_list<value_type> entries) {
    for (const auto& entry : entries) insert(entry);
  }
  cow_map(const cow_map& other) {
    if (other.tree_) tree_ = std::make_unique<tree>(*other.tree_);
  }
  cow_map(cow_map&&) noexcept = default;
  cow_map& operator=(const cow_map& other) {
    if (this != &other) *this = cow_map(other);
    return *this;
  }
  cow_map& operator=(cow_map&&) noexcept = default;

  size_t size() const { return tree_ ? tree_->size : 0; }
  bool empty() const { return !tree_; }
  const_iterator begin() const { return iterator_at(seek(root(), position())); }
  const_iterator end() const { return {}; }
  const_iterator lower_bound(const Key& key) const { return iterator_at(seek(root(), below(key))); }
  const_iterator upper_bound(const Key& key) const {
    return iterator_at(seek(root(), not_above(key)));
  }
  // Calls `visit` with the entries whose keys are less than this one, from the last, until it
  // returns false. It must not change the map, or keep a reference to an entry.
  template <class Visit>
  void visit_below(const Key& key, Visit visit) const {
    for (auto p = seek_back(root(), below(key)); p.leaf != nullptr;
         p = seek_back(root(), below(key_in(p.leaf->cells.front()))))
      for (size_t i = p.at + 1; i-- > 0;)
        if (!visit(std::as_const(*p.leaf->cells[i]->entry))) return;
  }
  const_iterator find(const Key& key) const { return iterator_at(place_of(key)); }
  bool contains(const Key& key) const { return place_of(key).leaf != nullptr; }
  size_t count(const Key& key) const { return contains(key) ? 1 : 0; }
  const Value& at(const Key& key) const {
    const auto found = find(key);
    if (found == end()) throw std::out_of_range("cow_map::at");
    return found->second;
  }
  bool operator==(const cow_map& other) const { return std::ranges::equal(*this, other); }

  Value& at(const Key& key) {
    std::as_const(*this).at(key);
    return (*this)[key];
  }
  Value& operator[](Key key) {
    if (!tree_) tree_ = std::make_unique<tree>();
    return tree_->entry_for(std::move(key)).second;
  }
  // False if the key is there already; its value then stays.
  bool insert(value_type entry) {
    if (contains(entry.first)) return false;
    (*this)[std::move(entry.first)] = std::move(entry.second);
    return true;
  }
  void insert(const_iterator /*hint*/, value_type entry) { insert(std::move(entry)); }
  size_t erase(const Key& key) {
    if (!contains(key)) return 0;
    auto& top = tree_->root;
    ++tree_->changes;
    --tree_->size;
    const bool is_empty = erase_from(own(top), Key(key));  // `key` may be in the map
    while (top->children.size() == 1) top = node_ptr(top->children.front());
    if (is_empty) clear();
    return 1;
  }
  void clear() { tree_ = nullptr; }

 private:
  static constexpr size_t max_node_size = 64;

  // Maps that share a cell have the same entry. One of them at most has given out references to it.
  // When that map changes the entry, it keeps the address, and the others get a copy.
  struct cell {
    std::unique_ptr<value_type> entry;
    const tree* lender = nullptr;  // that map
  };
  using cell_ptr = std::shared_ptr<cell>;
  static const Key& key_in(const cell_ptr& c) { return c->entry->first; }

  // No node is empty. Nodes are not merged, so they may be as small as one entry or child.
  struct node {
    std::vector<cell_ptr> cells;  // of a leaf
    std::vector<node_ptr> children;
    std::vector<Key> bounds;  // the keys of children[i] are below bounds[i], and the next are not

    bool is_full() const { return cells.size() + children.size() >= max_node_size; }
    size_t child_for(const Key& key) const { return count_leading(bounds, not_above(key)); }
  };

  // What one map has for itself. Iterators point to it, so it stays when the map is moved.
  struct tree {
    node_ptr root = std::make_shared<node>();
    size_t size = 0;
    size_t changes = 0;

    const_iterator iterator_at(place where) {
      if (where.leaf == nullptr) return {};
      if (auto& found = where.get(); found.lender == nullptr)
        found.lender = this;
      else if (found.lender != this)
        where = seek_own(entry_for(found.entry->first).first);
      return {this, where};
    }
    place seek_own(const Key& key) const { return seek(root.get(), below(key)); }

    // Returns an entry that no other map or reader shares. A missing one is added.
    value_type& entry_for(Key key) {
      ++changes;
      auto& cells = leaf_with_space_for(root, key).cells;
      auto at = cells.begin() + count_leading(cells, below(key));
      if (at == cells.end() || Less()(key, key_in(*at))) {
        at = cells.insert(at, cell_with(std::make_unique<value_type>(std::move(key), Value())));
        ++size;
      } else if (at->use_count() > 1) {
        *at = cell_with(take_entry(**at));
      }
      (*at)->lender = this;
      return *(*at)->entry;
    }
    std::unique_ptr<value_type> take_entry(cell& shared) const {
      auto copy = std::make_unique<value_type>(*shared.entry);
      if (shared.lender != this) return copy;
      shared.lender = nullptr;
      return std::exchange(shared.entry, std::move(copy));
    }
  };

  static cell_ptr cell_with(std::unique_ptr<value_type> entry) {
    return std::make_shared<cell>(cell{std::move(entry)});
  }
  // How many of the sorted cells come before a position. Each key is two pointers away, so a binary
  // search would wait for memory a dozen times. This one loads eight keys at a time.
  static size_t count_leading(const std::vector<cell_ptr>& all, position before) {
    constexpr size_t ways = 8;
    size_t count = 0;
    for (const size_t step : {ways, size_t{1}}) {
      const size_t end = std::min(all.size(), count + ways * step);
      for (size_t i = count + step; i <= end; i += step)
        __builtin_prefetch(all[i - 1]->entry.get());
      while (count + step <= all.size() && before.follows(all[count + step - 1])) count += step;
    }
    return count;
  }
  // The same for bounds.
  static size_t count_leading(const std::vector<Key>& all, position before) {
    const auto is_before = [before](const Key& one) { return before.follows(one); };
    return std::partition_point(all.begin(), all.end(), is_before) - all.begin();
  }

  const node* root() const { return tree_ ? tree_->root.get() : nullptr; }
  const_iterator iterator_at(place where) const {
    return tree_ ? tree_->iterator_at(where) : end();
  }
  place place_of(const Key& key) const {
    const auto found = seek(root(), below(key));
    return found.leaf != nullptr && !Less()(key, found.get().entry->first) ? found : place();
  }

  // The first entry under `from` at or after `start`.
  static place seek(const node* from, position start) {
    if (from == nullptr) return {};
    const auto& [cells, children, bounds] = *from;
    if (const size_t at = count_leading(cells, start); at != cells.size()) return {from, at};
    for (size_t i = count_leading(bounds, start); i < children.size(); ++i)
      if (const auto found = seek(children[i].get(), start); found.leaf != nullptr) return found;
    return {};
  }

  // The last entry under `from` before `end`.
  static place seek_back(const node* from, position end) {
    if (from == nullptr) return {};
    const auto& [cells, children, bounds] = *from;
    if (const size_t count = count_leading(cells, end); count != 0) return {from, count - 1};
    for (size_t i = std::min(count_leading(bounds, end) + 1, children.size()); i-- > 0;)
      if (const auto found = seek_back(children[i].get(), end); found.leaf != nullptr) return found;
    return {};
  }

  static node& own(node_ptr& shared) {
    if (shared.use_count() > 1) shared = std::make_shared<node>(*shared);
    return *shared;
  }

  template <class T>
  static std::vector<T> take_upper_half(std::vector<T>& all) {
    if (all.empty()) return {};
    const auto first = std::make_move_iterator(all.begin()), middle = first + max_node_size / 2;
    std::vector<T> upper(middle, first + all.size());
    all = std::vector<T>(first, middle);  // frees the capacity of a full node
    return upper;
  }

  static void split_child(node& parent, size_t index) {
    auto& left = own(parent.children[index]);
    auto right = std::make_shared<node>(node{
        take_upper_half(left.cells), take_upper_half(left.children), take_upper_half(left.bounds)});
    const bool is_leaf = left.children.empty();
    parent.bounds.insert(parent.bounds.begin() + index,
                         is_leaf ? key_in(right->cells.front()) : left.bounds.back());
    if (!is_leaf) left.bounds.pop_back();
    parent.children.insert(parent.children.begin() + index + 1, std::move(right));
  }

  static node& leaf_with_space_for(node_ptr& top, const Key& key) {
    if (top->is_full()) {
      auto above = std::make_shared<node>();
      above->children.push_back(std::move(top));
      top = std::move(above);
    }
    node* at = &own(top);
    while (!at->children.empty()) {
      auto index = at->child_for(key);
      if (at->children[index]->is_full()) {
        split_child(*at, index);
        index = at->child_for(key);
      }
      at = &own(at->children[index]);
    }
    return *at;
  }

  // Returns whether the node is empty now.
  static bool erase_from(node& from, const Key& key) {
    auto& [cells, children, bounds] = from;
    if (children.empty()) {
      cells.erase(cells.begin() + count_leading(cells, below(key)));
      return cells.empty();
    }
    const auto index = from.child_for(key);
    if (!erase_from(own(children[index]), key)) return false;
    children.erase(children.begin() + index);
    if (!bounds.empty()) bounds.erase(bounds.begin() + std::min(index, bounds.size() - 1));
    return children.empty();
  }

  std::unique_ptr<tree> tree_;  // null while the map is empty
};

}  // namespace troupe
