// An ordered map for the large parts of a replicated actor's state.
//
// It is a B+ tree whose copies share their nodes until one of them changes: a copy takes constant
// time. So snapshots and digests read a copy in small steps, while the handlers go on.
//
// Iterators only read. `operator[]`, `at`, `insert` and `erase` of a map that is not const
// invalidate them, and the const references that they gave. A `Value&` stays valid as in a
// std::map, until the map is copied. A map and its copies belong to one thread at a time.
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
  struct node;
  using node_ptr = std::shared_ptr<node>;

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

    const value_type& operator*() const { return *leaf_->entries[at_]; }
    const value_type* operator->() const { return &**this; }
    const_iterator& operator++() {
      if (++at_ < leaf_->entries.size()) return *this;
      return *this = seek(root_, root_, not_above(leaf_->entries.back()->first));
    }
    const_iterator operator++(int) { return std::exchange(*this, ++const_iterator(*this)); }
    bool operator==(const const_iterator& other) const = default;

   private:
    friend cow_map;
    const_iterator(const node* root, const node* leaf, size_t at)
        : root_(root), leaf_(leaf), at_(at) {}

    const node* root_ = nullptr;
    const node* leaf_ = nullptr;
    size_t at_ = 0;
  };
  using iterator = const_iterator;

  // Reads the entries as they were when it was made. It frees those that the map has replaced since
  // as it goes, and not all at its end.
  class reader {
   public:
    explicit reader(const cow_map& of) {
      if (of.root_) stack_.push_back(of.root_);
    }

    // Calls `visit` with the next few entries. False when there are no more.
    template <class Visit>
    bool next(Visit visit) {
      if (stack_.empty()) return false;
      const auto top = std::move(stack_.back());
      stack_.pop_back();
      stack_.insert(stack_.end(), top->children.rbegin(), top->children.rend());
      for (const auto& entry : top->entries) visit(std::as_const(*entry));
      return true;
    }

   private:
    std::vector<node_ptr> stack_;
  };

  cow_map() = default;
  cow_map(std::initializer_list<value_type> entries) {
    for (const auto& entry : entries) insert(entry);
  }

  size_t size() const { return root_ ? size_ : 0; }
  bool empty() const { return !root_; }
  const_iterator begin() const {
    return seek(root_.get(), root_.get(), [](const Key&) { return false; });
  }
  const_iterator end() const { return {}; }
  const_iterator lower_bound(const Key& key) const {
    return seek(root_.get(), root_.get(), [&key](const Key& k) { return Less()(k, key); });
  }
  const_iterator upper_bound(const Key& key) const {
    return seek(root_.get(), root_.get(), not_above(key));
  }
  const_iterator find(const Key& key) const {
    const auto found = lower_bound(key);
    return found != end() && !Less()(key, found->first) ? found : end();
  }
  bool contains(const Key& key) const { return find(key) != end(); }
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
    auto& entries = leaf_with_space_for(key).entries;
    const auto place = std::ranges::lower_bound(entries, key, Less(), &value_type::first);
    if (place != entries.end() && !Less()(key, (*place)->first)) return own(*place).second;
    const auto added = entries.insert(place, std::make_shared<value_type>(std::move(key), Value()));
    ++size_;
    return (*added)->second;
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
    if (erase_from(own(root_), Key(key))) root_ = nullptr;  // `key` may be in the map
    while (root_ && root_->children.size() == 1) root_ = node_ptr(root_->children.front());
    --size_;
    return 1;
  }
  void clear() { root_ = nullptr; }

 private:
  static constexpr size_t max_node_size = 64;

  // No node is empty. Nodes are not merged, so they may be as small as one entry or child.
  struct node {
    std::vector<std::shared_ptr<value_type>> entries;  // of a leaf; a split does not move them
    std::vector<node_ptr> children;
    std::vector<Key> bounds;  // the keys of children[i] are below bounds[i], and the next are not

    bool is_full() const { return entries.size() + children.size() >= max_node_size; }
    size_t child_for(const Key& key) const {
      return std::ranges::upper_bound(bounds, key, Less()) - bounds.begin();
    }
  };

  static auto not_above(const Key& key) {
    return [&key](const Key& k) { return !Less()(key, k); };
  }

  // The first entry under `from` whose key is not `before`.
  template <class Before>
  static const_iterator seek(const node* root, const node* from, Before before) {
    if (from == nullptr) return {};
    const auto& [entries, children, bounds] = *from;
    const auto entry = std::ranges::partition_point(entries, before, &value_type::first);
    if (entry != entries.end()) return {root, from, static_cast<size_t>(entry - entries.begin())};
    for (size_t i = std::ranges::partition_point(bounds, before) - bounds.begin();
         i < children.size(); ++i)
      if (const auto found = seek(root, children[i].get(), before); found.leaf_) return found;
    return {};
  }

  template <class T>
  static T& own(std::shared_ptr<T>& shared) {
    if (shared.use_count() > 1) shared = std::make_shared<T>(*shared);
    return *shared;
  }

  template <class T>
  static std::vector<T> take_upper_half(std::vector<T>& all) {
    if (all.empty()) return {};
    const auto middle = all.begin() + max_node_size / 2;
    std::vector<T> upper(std::make_move_iterator(middle), std::make_move_iterator(all.end()));
    all.erase(middle, all.end());
    all.shrink_to_fit();
    return upper;
  }

  static void split_child(node& parent, size_t index) {
    auto& left = own(parent.children[index]);
    auto right =
        std::make_shared<node>(node{take_upper_half(left.entries), take_upper_half(left.children),
                                    take_upper_half(left.bounds)});
    const bool is_leaf = left.children.empty();
    parent.bounds.insert(parent.bounds.begin() + index,
                         is_leaf ? right->entries.front()->first : left.bounds.back());
    if (!is_leaf) left.bounds.pop_back();
    parent.children.insert(parent.children.begin() + index + 1, std::move(right));
  }

  node& leaf_with_space_for(const Key& key) {
    if (!root_) root_ = std::make_shared<node>(), size_ = 0;
    if (root_->is_full()) {
      auto above = std::make_shared<node>();
      above->children.push_back(std::move(root_));
      root_ = std::move(above);
    }
    node* at = &own(root_);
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
    auto& [entries, children, bounds] = from;
    if (children.empty()) {
      entries.erase(std::ranges::lower_bound(entries, key, Less(), &value_type::first));
      return entries.empty();
    }
    const auto index = from.child_for(key);
    if (!erase_from(own(children[index]), key)) return false;
    children.erase(children.begin() + index);
    if (!bounds.empty()) bounds.erase(bounds.begin() + std::min(index, bounds.size() - 1));
    return children.empty();
  }

  node_ptr root_;
  size_t size_ = 0;  // counts only with a root, so that a map that was moved from is empty
};

}  // namespace troupe
