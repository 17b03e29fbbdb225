"""tidy_headers: precompiles headers for clang-tidy.

clang-tidy cannot read those of //third_party/precompiled, which are of another version of clang.
"""

load(":cpp_options.bzl", "cpp_headers_and_options")

# Those of this tree in BUILD.bazel. clang-tidy sees no macro of a precompiled header, so it also
# checks each of these alone.
PRECOMPILED_HEADERS = [
    "actors/messages/messages.h",
    "actors/node.h",
    "tools/kv/engine/call.h",
]

def _impl(ctx):
    headers, options = cpp_headers_and_options(ctx.attr, [], ctx.fragments.cpp)
    output, files = ctx.outputs.pch, ctx.outputs.files
    ctx.actions.run_shell(
        # The result has the paths of the headers, which must hold in every sandbox.
        command = 'PWD=/proc/self/cwd nice clang++-22 "$@"',
        arguments = options + ["-xc++-header", "/dev/null", "-fpch-instantiate-templates"] +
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
