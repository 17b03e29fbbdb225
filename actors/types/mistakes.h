// Refuses a mistake of a program with one error of the compiler, which names the types.
#pragma once

// NOLINTNEXTLINE(cppcoreguidelines-macro-usage): static_assert takes only a literal
#define TROUPE_MISTAKE(name, sentence)                                   \
  struct name {                                                          \
    static constexpr const char* text = sentence;                        \
    template <class... Types>                                            \
    static void in() {                                                   \
      static_assert(::troupe::mistakes::is_correct<Types...>, sentence); \
    }                                                                    \
  }

namespace troupe::mistakes {

// Compilers print a failed condition with its template arguments.
template <class... Types>
inline constexpr bool is_correct = false;

template <class Mistake, class... Types>
void report() {
  Mistake::template in<Types...>();
}

}  // namespace troupe::mistakes
