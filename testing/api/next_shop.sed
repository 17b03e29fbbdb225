# Makes one file of the shop's sources, for a release that inserts a step before the charge.
# With AS=careless, it forgets to ask for the version.
/^#pragma once/d
/^#include "tools\/examples\/shop/d
/^struct purchase {/a\
  static constexpr troupe::version_range versions{0, 1};
/const auto payment = w.run/i\
    if (w.version() >= 1 || getenv("AS") == std::string("careless"))\
      w.sleep("fraud check", std::chrono::milliseconds(20));
