// Refuses a container that has more than its elements, which are all that the codec stores.
#pragma once

#include <concepts>
#include <deque>
#include <list>
#include <ranges>
#include <set>
#include <string>
#include <type_traits>
#include <vector>

#include "mistakes.h"
#include "storable.h"

namespace troupe::mistakes {

TROUPE_MISTAKE(document_as_container,
               "Troupe cannot store this JSON document, or another container of itself: use a "
               "`troupe::json_document`, or a struct");
TROUPE_MISTAKE(more_than_elements,
               "Troupe would store only the elements of this container, and lose the rest: use a "
               "standard container, give this type its own `inspect`, or declare "
               "`static constexpr bool stores_only_elements = true` in it");
TROUPE_MISTAKE(comparison_with_state,
               "Troupe cannot store the state of this container's comparison: use an empty struct "
               "with an `operator()`");

}  // namespace troupe::mistakes

namespace troupe::codec {
namespace storage_probe {

// A library's container has an allocator and its own `swap`, which a derived class inherits.
template <class Base>
requires requires { typename Base::allocator_type; }
Base* class_of_swap(void (Base::*swap)(Base&));
template <class T, container Base>
requires(!std::same_as<Base, T>) Base* base_with_clear(void (Base::*clear)());

template <class T, class First, class... Others>
auto with_iterator_of() {
  if constexpr (std::same_as<std::ranges::iterator_t<const T>, typename First::const_iterator>)
    return std::type_identity<First>();
  else if constexpr (sizeof...(Others) != 0)
    return with_iterator_of<T, Others...>();
  else
    return std::type_identity<T>();
}

// Maps have the iterators of a set of pairs.
template <class T, class Element = std::ranges::range_value_t<const T>>
auto find() {
  if constexpr (requires { class_of_swap(&T::swap); })
    return std::remove_pointer<decltype(class_of_swap(&T::swap))>();
  else if constexpr (requires { base_with_clear<T>(&T::clear); })
    return find<std::remove_pointer_t<decltype(base_with_clear<T>(&T::clear))>>();
  else
    return with_iterator_of<T, std::vector<Element>, std::deque<Element>, std::list<Element>,
                            std::set<Element>, std::string>();
}

// Of Boost's multi_index: only the first index gets its order from the stored elements.
template <class Index>
concept has_key = requires {
  typename Index::key_from_value_type;
};
template <class Index>
concept has_own_order = !has_key<Index> && requires {
  typename Index::template index_class<void>;
};
template <class Indexes>
inline constexpr bool has_second_order = false;
template <template <class...> class List, class First, class... Others>
inline constexpr bool has_second_order<List<First, Others...>> = (has_own_order<Others> || ...);

}  // namespace storage_probe

// The container that `T` derives from or wraps, or else `T`.
template <class T>
using storage_of = typename decltype(storage_probe::find<T>())::type;

template <class T>
concept is_ring_buffer = requires(T& ring) {
  ring.set_capacity(1);
};
template <class T>
concept has_more_than_elements =
    (sizeof(T) > sizeof(storage_of<T>)) || aggregate_with_more_than_a_base<T> ||
    is_ring_buffer<T> || storage_probe::has_second_order<typename T::index_specifier_type_list>;

// A hasher and an allocator may have a state, which has no effect on the elements.
template <class T>
concept compares_with_state =
    !std::is_empty_v<typename T::key_compare> || !std::is_empty_v<typename T::key_equal>;

// The program says that it needs nothing else back, such as an index that `insert` rebuilds.
template <class T>
concept stores_only_elements = requires {
  requires T::stores_only_elements;
};

template <container T>
void check_container() {
  if constexpr (stores_only_elements<T>)
    return;
  else if constexpr (std::same_as<element_of<T>, storage_of<T>>)
    mistakes::report<mistakes::document_as_container, T>();
  else if constexpr (compares_with_state<T>)
    mistakes::report<mistakes::comparison_with_state, T>();
  else if constexpr (has_more_than_elements<T>)
    mistakes::report<mistakes::more_than_elements, T>();
}

}  // namespace troupe::codec
