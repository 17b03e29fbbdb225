"""with_gcc: has g++ parse the library in CMake's units, and without precompiled headers.

It generates no code, which would take several times as long.
"""

load("//tools/lint:cpp_options.bzl", "is_in_library")
load(":parts.bzl", "CmakePartsInfo")

# The parameter spares g++ the collection of garbage, which takes a tenth of the time.
_PARSE = """printf '#include "%s"\\n' $2 |
    nice "$3" -fsyntax-only --param=ggc-min-heapsize=1000000 -Wshadow=compatible-local -Werror "${@:4}" - &&
    touch "$1"
"""

def _impl(ctx):
    all_units = [unit for part in ctx.attr.parts[CmakePartsInfo].units.values() for unit in part]
    stamps = []
    for unit in all_units:
        path = unit.files[0].path
        if not is_in_library(path):
            continue
        stamp = ctx.actions.declare_file("%s.parsed/%s" % (ctx.label.name, path))
        ctx.actions.run_shell(
            command = _PARSE,
            arguments = [stamp.path, " ".join([file.path for file in unit.files]), ctx.file._gcc.path] + list(unit.options),
            inputs = depset(unit.files, transitive = [unit.headers]),
            tools = [ctx.file._gcc],
            outputs = [stamp],
            mnemonic = "WithGcc",
            progress_message = "Parsing the unit of %s with g++" % path,
            use_default_shell_env = True,
        )
        stamps.append(stamp)
    return [DefaultInfo(files = depset(stamps))]

with_gcc = rule(
    implementation = _impl,
    attrs = {
        "parts": attr.label(providers = [CmakePartsInfo]),
        "_gcc": attr.label(default = "@local_tools//:bin/g++", allow_single_file = True),
    },
)
