"""tidy_headers: precompiles headers for clang-tidy.

clang-tidy cannot read those of //third_party/precompiled, which are those of g++.
"""

load("@local_tools//:defs.bzl", "USE_GCC_LIBRARY")
load(":cpp_options.bzl", "cpp_headers_and_options")

_BASE = [
    "absl/status/statusor.h",
    "chrono",
    "functional",
    "map",
    "memory",
    "span",
    "vector",
]

_ACTORS = _BASE + [
    "caf/actor_system.hpp",
    "caf/actor_system_config.hpp",
    "caf/response_promise.hpp",
    "caf/result.hpp",
    "caf/scheduled_actor.hpp",
    "caf/send.hpp",
    "caf/system_messages.hpp",
    "caf/typed_actor.hpp",
]

# Sets of headers that many files include, and their libraries. For each file, new_file.py takes the
# largest that fits.
PRECOMPILED = {
    "actor_headers": (_ACTORS, []),
    "actor_test_headers": (_ACTORS + ["gtest/gtest.h"], []),
    "base_headers": (_BASE, []),
    "command_headers": (["tools/node/kv/engine/call.h"], ["//tools/node/kv:call"]),
    "message_headers": (["actors/protocol/messages/messages.h"], ["//actors/protocol/messages"]),
    "node_headers": (["actors/node.h"], ["//actors:node"]),
    "node_test_headers": (["actors/node.h", "gtest/gtest.h"], ["//actors:node"]),
    "test_headers": (_BASE + ["gtest/gtest.h"], []),
}

# clang-tidy sees no macro of a precompiled header, so it also checks each of ours alone.
PRECOMPILED_HEADERS = [header for headers, _ in PRECOMPILED.values() for header in headers]

def _impl(ctx):
    headers, options = cpp_headers_and_options(ctx.attr, [], ctx.fragments.cpp)
    output, files = ctx.outputs.pch, ctx.outputs.files
    ctx.actions.run_shell(
        # The result has the paths of the headers, which must hold in every sandbox.
        command = 'PWD=/proc/self/cwd nice clang++-22 "$@"',
        arguments = options + [USE_GCC_LIBRARY, "-xc++-header", "/dev/null", "-fpch-instantiate-templates"] +
                    ["-Xclang", "-fno-pch-timestamp", "-o", output.path, "-MD", "-MF", files.path] +
                    [word for header in ctx.attr.headers for word in ("-include", header)],
        inputs = headers,
        outputs = [output, files],
        mnemonic = "TidyHeaders",
        use_default_shell_env = True,
    )
    return [DefaultInfo(runfiles = ctx.runfiles([output, files]))]

tidy_headers = rule(
    doc = "Makes NAME.pch, and NAME.d, which lists all files in it.",
    implementation = _impl,
    attrs = {
        "headers": attr.string_list(doc = "Their paths, as in an #include."),
        "deps": attr.label_list(providers = [CcInfo], doc = "The libraries that have them."),
    },
    outputs = {"files": "%{name}.d", "pch": "%{name}.pch"},
    fragments = ["cpp"],
)
