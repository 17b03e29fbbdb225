"""cmake_parts: the files of C++ targets and of all that they depend on, in the units that CMake compiles."""

load("//tools:as_one.bzl", "PartsInfo")
load("//tools/lint:cpp_options.bzl", "cpp_headers_and_options")

CmakePartsInfo = provider("What the CMake project builds.", fields = {
    "units": "for each part, a list of units as in _FilesInfo",
    "headers": "the files that a program may need",
})

_PARTS = ["library", "rocksdb", "kit", "ctl"]

_FilesInfo = provider("The files of a target and its dependencies.", fields = {
    "units": "a struct for each translation unit: its `files`, and the `headers` and `options` that they need",
    "headers": "files",
})

# without_rdb.cc takes their place.
_LEFT_OUT = ["//tools/node/kv:rdb", "//tools/node/kv:rdb_export"]

def _files_impl(target, ctx):
    if str(target.label) in _LEFT_OUT:
        return [_FilesInfo(units = depset(), headers = depset())]
    own = getattr(ctx.rule.files, "hdrs", []) + getattr(ctx.rule.files, "srcs", [])
    units = []
    for source in getattr(ctx.rule.attr, "srcs", []):
        listed = source[PartsInfo].files if PartsInfo in source else source.files.to_list()
        files = [file for file in listed if file.is_source and file.extension == "cc"]
        if files:
            headers, options = cpp_headers_and_options(ctx.rule.attr, own, ctx.fragments.cpp)
            units.append(struct(files = tuple(files), headers = headers, options = tuple(options)))
    deps = [dep[_FilesInfo] for dep in getattr(ctx.rule.attr, "deps", [])]
    return [_FilesInfo(
        units = depset(units, transitive = [dep.units for dep in deps]),
        headers = depset([f for f in own if f.extension == "h"], transitive = [dep.headers for dep in deps]),
    )]

_files = aspect(implementation = _files_impl, attr_aspects = ["deps"], fragments = ["cpp"])

def _all(targets, field):
    return depset(transitive = [getattr(target[_FilesInfo], field) for target in targets]).to_list()

# Most of g++'s time for a unit goes into headers and templates that its neighbours have too.
def _join_packages(units):
    packages = {}
    for unit in units:
        packages.setdefault(unit.files[0].owner.package, []).append(unit)
    return [
        struct(
            files = sorted([file for unit in parts for file in unit.files]),
            headers = depset(transitive = [unit.headers for unit in parts]),
            options = depset([option for unit in parts for option in unit.options]).to_list(),
        )
        for parts in packages.values()
    ]

def _impl(ctx):
    library = _all(ctx.attr.library, "units")
    units = {"library": _join_packages(library)}
    for part in _PARTS[1:]:
        units[part] = [unit for unit in _all(getattr(ctx.attr, part), "units") if unit not in library]
    headers = _all(ctx.attr.library + ctx.attr.rocksdb + ctx.attr.kit, "headers")
    return [CmakePartsInfo(units = units, headers = headers)]

cmake_parts = rule(
    implementation = _impl,
    attrs = {part: attr.label_list(aspects = [_files]) for part in _PARTS},
)
