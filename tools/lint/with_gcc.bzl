"""with_gcc: an aspect that has g++ parse the library, which its users build with either compiler.

It generates no code, which would take several times as long. `--config=gcc` does.
"""

load(":cpp_options.bzl", "cpp_headers_and_options")

_LIBRARY = ["actors", "proto", "storage"]

def _with_gcc_impl(_target, ctx):
    in_library = ctx.label.package.partition("/")[0] in _LIBRARY
    if not in_library or ctx.rule.kind != "cc_library" or ctx.rule.attr.testonly:
        return []
    headers, options = cpp_headers_and_options(ctx.rule.attr, ctx.rule.files.srcs + ctx.rule.files.hdrs, ctx.fragments.cpp)
    stamps = []
    for file in ctx.rule.files.srcs:
        if file.extension != "cc" or file.basename.endswith(".pb.cc"):
            continue
        stamp = ctx.actions.declare_file("%s.with_gcc/%s" % (ctx.label.name, file.short_path))
        ctx.actions.run_shell(
            # The parameter spares it the collection of garbage, which takes a tenth of the time.
            command = 'nice g++ -fsyntax-only --param=ggc-min-heapsize=1000000 -Werror -Wshadow=compatible-local "${@:2}" && touch "$1"',
            arguments = [stamp.path] + options + [file.path],
            inputs = depset([file], transitive = [headers]),
            outputs = [stamp],
            mnemonic = "WithGcc",
            progress_message = "Parsing %s with g++" % file.short_path,
            use_default_shell_env = True,
        )
        stamps.append(stamp)
    return [OutputGroupInfo(gcc = depset(stamps))]

with_gcc = aspect(implementation = _with_gcc_impl, fragments = ["cpp"])
