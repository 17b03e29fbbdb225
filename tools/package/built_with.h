// Stops the compiler if a program has other libraries than the installed libtroupe was built with.
// The linker would not: a return type such as absl::Status is no part of a function's symbol.
#pragma once

#include <string_view>

#include <absl/base/config.h>
#include <caf/config.hpp>
#include <google/protobuf/stubs/common.h>

// NOLINTBEGIN(cppcoreguidelines-macro-usage): a static_assert takes only a literal as its message
#define TROUPE_QUOTE(x) #x
#define TROUPE_TEXT_OF(macro) TROUPE_QUOTE(macro)

// glog has no macro for its version.
#if __has_include(<glog/flags.h>)
#define TROUPE_GLOG_VERSION "0.7 or later"
#else
#define TROUPE_GLOG_VERSION "0.6"
#endif

// CAF keeps its ABI within a minor version. 0.17 has no macro that is just that number.
#ifdef CAF_VERSION_MAJOR
#define TROUPE_CAF_VERSION TROUPE_TEXT_OF(CAF_VERSION_MAJOR) "." TROUPE_TEXT_OF(CAF_VERSION_MINOR)
#else
#define TROUPE_CAF_VERSION "0.17"
#endif

#define TROUPE_ABSEIL_VERSION \
  TROUPE_TEXT_OF(ABSL_LTS_RELEASE_VERSION) "/" TROUPE_TEXT_OF(ABSL_OPTION_INLINE_NAMESPACE_NAME)
#define TROUPE_PROTOBUF_VERSION TROUPE_TEXT_OF(GOOGLE_PROTOBUF_VERSION)
#define TROUPE_LIBRARY_VERSIONS                               \
  "Abseil " TROUPE_ABSEIL_VERSION ", CAF " TROUPE_CAF_VERSION \
  ", Protobuf " TROUPE_PROTOBUF_VERSION " and glog " TROUPE_GLOG_VERSION
// NOLINTEND(cppcoreguidelines-macro-usage)

#ifdef TROUPE_BUILT_WITH
static_assert(
    std::string_view(TROUPE_BUILT_WITH) == TROUPE_LIBRARY_VERSIONS,
    "libtroupe was built with " TROUPE_BUILT_WITH ", but this program has " TROUPE_LIBRARY_VERSIONS
    ". Build Troupe from source with the libraries of the program: see CMake in installation.md");
#endif
