// Reports a mistake that released programs may have, and that must therefore still compile.
#pragma once

#include <initializer_list>
#include <string>
#include <typeinfo>

#include "compiler_warning.h"

// NOLINTNEXTLINE(cppcoreguidelines-macro-usage): an attribute takes only a literal
#define TROUPE_MISTAKE(name, sentence)                                   \
  struct name {                                                          \
    static constexpr const char* text = sentence;                        \
    template <class... Types>                                            \
    [[TROUPE_WARNING_ATTRIBUTE("Troupe: " sentence)]] static bool in() { \
      return true;                                                       \
    }                                                                    \
  }

namespace troupe::mistakes {

// These two log each line once in a process.
void log(const std::string& line);
void log(const char* text, std::initializer_list<const std::type_info*> types);

// A warning of the compiler and a line in the log, which both name the types.
template <class Mistake, class... Types>
void report() {
  warn<Mistake, Types...>();
  log(Mistake::text, {&typeid(Types)...});
}

}  // namespace troupe::mistakes
