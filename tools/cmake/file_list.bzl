"""cmake_file_list: the files of C++ targets and of all that they depend on, as CMake variables."""

load("//tools:as_one.bzl", "PartsInfo")

_FilesInfo = provider("The files of a target and its dependencies.", fields = {
    "units": "a string for each translation unit: the paths of its files, with a line each",
    "headers": "files",
})

# without_rdb.cc takes their place.
_LEFT_OUT = ["//tools/kv:rdb", "//tools/kv:rdb_export"]

def _files_impl(target, ctx):
    if str(target.label) in _LEFT_OUT:
        return [_FilesInfo(units = depset(), headers = depset())]
    units = []
    for source in getattr(ctx.rule.attr, "srcs", []):
        files = source[PartsInfo].files if PartsInfo in source else source.files.to_list()
        if files[0].is_source and files[0].extension == "cc":
            units.append("\n    ".join([file.path for file in files]))
    deps = [dep[_FilesInfo] for dep in getattr(ctx.rule.attr, "deps", [])]
    own = getattr(ctx.rule.files, "hdrs", []) + getattr(ctx.rule.files, "srcs", [])
    return [_FilesInfo(
        units = depset(units, transitive = [dep.units for dep in deps]),
        headers = depset([f for f in own if f.extension == "h"], transitive = [dep.headers for dep in deps]),
    )]

_files = aspect(implementation = _files_impl, attr_aspects = ["deps"])

def _all(targets, field):
    return depset(transitive = [getattr(target[_FilesInfo], field) for target in targets]).to_list()

def _variable(name, values):
    return "set(troupe_%s\n%s)\n" % (name, "".join(['  "%s"\n' % value for value in sorted(values)]))

def _impl(ctx):
    text = "# Generated from the Bazel build: tools/bazel run //tools/cmake:update\n"
    library = _all(ctx.attr.library, "units")
    text += _variable("library_units", library)
    for part in ["rocksdb", "kit", "ctl"]:
        units = _all(getattr(ctx.attr, part), "units")
        text += _variable(part + "_units", [unit for unit in units if unit not in library])
    headers = _all(ctx.attr.library + ctx.attr.rocksdb + ctx.attr.kit, "headers")
    own = [file for file in headers if not file.owner.workspace_name]
    text += _variable("headers", [file.path for file in own if file.is_source])

    # Those of moved_headers.bzl. CMake makes the other generated headers itself.
    moved = sorted([f for f in own if not f.is_source and f.owner.package not in ["proto", "proto/include"]])
    ctx.actions.run_shell(
        command = r"""exec >"$1"; printf '%sset(troupe_moved_headers\n' "$2"
            for file in "${@:3}"; do echo "  \"${file#*/bin/}=$(cut -s -d'"' -f2 "$file")\""; done
            echo ')'""",
        arguments = [ctx.outputs.out.path, text] + [file.path for file in moved],
        inputs = moved,
        outputs = [ctx.outputs.out],
    )

cmake_file_list = rule(
    implementation = _impl,
    attrs = dict(
        {part: attr.label_list(aspects = [_files]) for part in ["library", "rocksdb", "kit", "ctl"]},
        out = attr.output(),
    ),
)
