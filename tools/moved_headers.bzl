"""Released headers that stand elsewhere now, still found where programs include them."""

load("@rules_cc//cc:defs.bzl", "cc_library")

def forwarding_headers(name, now):
    """Generates headers that each include another one.

    Args:
      name: of the rule.
      now: {a header of this package as it was released: the path from the root where it is now}.

    Returns:
      The headers, for `hdrs`.
    """
    native.genrule(
        name = name,
        outs = now.keys(),
        cmd = "\n".join([
            "printf '#pragma once\\n#include \"%s\"\\n' > $(RULEDIR)/%s" % (path, header)
            for header, path in now.items()
        ]),
    )
    return now.keys()

def moved_headers(name, now, deps, **kwargs):
    """A library of forwarding_headers. `deps` has the headers that they include."""
    cc_library(
        name = name,
        hdrs = forwarding_headers(name + "_files", now),
        deps = deps,
        **kwargs
    )
