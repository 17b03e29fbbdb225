# bugprone and performance, but what is noise in this tree: byte buffers without a null at the end,
# neighbouring parameters of one type, CAF actors that take their arguments by value, `a + b + c` of
# strings. Two more are left out because they are slow and find little. The clang-analyzer takes over
# a minute for a test with actors.
#
# The exceptions at the end came after clang-tidy 14. They refuse idioms of this tree, such as fixed
# seeds and flags that are static objects, or are slow.
Checks: >
  -*,
  clang-diagnostic-*,
  -clang-diagnostic-pragma-once-outside-header,
  bugprone-*,
  -bugprone-easily-swappable-parameters,
  -bugprone-not-null-terminated-result,
  -bugprone-reserved-identifier,
  -bugprone-stringview-nullptr,
  performance-*,
  -performance-inefficient-string-concatenation,
  -performance-unnecessary-value-param,
  misc-definitions-in-headers,
  misc-redundant-expression,
  misc-unused-using-decls,
  cppcoreguidelines-pro-type-member-init,
  cppcoreguidelines-slicing,
  google-explicit-constructor,
  modernize-use-override,
  readability-container-size-empty,
  readability-inconsistent-declaration-parameter-name,
  readability-redundant-*,
  -bugprone-assignment-in-if-condition,
  -bugprone-command-processor,
  -bugprone-float-loop-counter,
  -bugprone-inc-dec-in-conditions,
  -bugprone-invalid-enum-default-initialization,
  -bugprone-multi-level-implicit-pointer-conversion,
  -bugprone-random-generator-seed,
  -bugprone-suspicious-stringview-data-usage,
  -bugprone-throwing-static-initialization,
  -bugprone-unchecked-optional-access,
  -bugprone-unchecked-string-to-number-conversion,
  -bugprone-unused-local-non-trivial-variable,
  -performance-avoid-endl,
  -performance-enum-size,
  -readability-redundant-typename
CheckOptions:
  # No `swap` here is one for std::swap.
  bugprone-exception-escape.CheckedSwapFunctions: ''
