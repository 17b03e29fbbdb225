"""with_gcc: an aspect that has g++ parse the library, which its users build with either compiler.

It generates no code, which would take several times as long. `--config=gcc` does.
"""

load(":cpp_options.bzl", "cpp_headers_and_options")

_LIBRARY = ["actors", "proto", "storage"]

def _with_gcc_impl(_target, ctx):
    in_library = ctx.label.package.partition("/")[0] in _LIBRARY
    if not in_library or ctx.rule.kind != "cc_library" or ctx.rule.attr.testonly:
        return []
    headers, options = cpp_headers_and_options(ctx, ctx.rule.files.srcs + ctx.rule.files.hdrs)
    sources = [file for file in ctx.rule.files.srcs if file.extension == "cc"]
    if not sources:
        return []
    stamp = ctx.actions.declare_file(ctx.label.name + ".with_gcc")
    arguments = ctx.actions.args()
    arguments.add(stamp)
    arguments.add_all(options + ["-Werror", "-Wshadow=compatible-local", "-Wno-subobject-linkage"])

    # All files of the target at once, since most of the time goes into the headers that they share.
    arguments.add_all(sources[:-1], before_each = "-include")
    arguments.add(sources[-1])
    ctx.actions.run_shell(
        command = 'nice g++ -fsyntax-only "${@:2}" && touch "$1"',
        arguments = [arguments],
        inputs = depset(sources, transitive = [headers]),
        outputs = [stamp],
        mnemonic = "WithGcc",
        progress_message = "Parsing %s with g++" % ctx.label,
        use_default_shell_env = True,
    )
    return [OutputGroupInfo(gcc = depset([stamp]))]

with_gcc = aspect(implementation = _with_gcc_impl, fragments = ["cpp"])
