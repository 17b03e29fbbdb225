// Lets a template take notes while it is compiled, which another reads later in the same file.
// C++23 has no other way to learn what a function's body calls, or which overloads a name has.
//
// The notes depend on the order of instantiation, so they must decide nothing but diagnostics.
#pragma once

#include <cstddef>

#include "type_list.h"

namespace troupe::compiler_notes {

#pragma GCC diagnostic push
#ifndef __clang__
#pragma GCC diagnostic ignored "-Wnon-template-friend"
#pragma GCC diagnostic ignored "-Wsfinae-incomplete"
#endif
#pragma GCC diagnostic ignored "-Wunused-function"
// A call of `note_in` is valid once a filled_slot has defined it.
template <class Topic, size_t Index>
struct slot {
  friend auto note_in(slot);
};
template <class Topic, size_t Index, class Note>
struct filled_slot {
  friend auto note_in(slot<Topic, Index> /*at*/) { return types<Note>(); }
};
#pragma GCC diagnostic pop

// The compiler keeps the result for each `Reader`, so only another one sees later notes.
template <class Topic, class Reader, class... Notes>
auto read_on(types<Notes...> so_far) {
  using next = slot<Topic, sizeof...(Notes)>;
  if constexpr (requires { note_in(next()); })
    return read_on<Topic, Reader>(so_far + decltype(note_in(next()))());
  else
    return so_far;
}

// The distinct notes so far, as a `types<...>`.
template <class Topic, class Reader = void>
using all = decltype(read_on<Topic, Reader>(types<>()));

// Always true.
template <class Topic, class Note>
inline constexpr bool add = std::is_empty_v<filled_slot<Topic, all<Topic, Note>::size, Note>>;

}  // namespace troupe::compiler_notes
