"""new_files: an aspect that runs clang-tidy (new_file.py) on each new C++ source of a target.

`--config=lint` applies it to all that it tests (.bazelrc). What is compiled at once is checked in one
action, together with the new headers that it includes. The library's older sources are read too, but
only for errors: other workspaces compile them without precompiled headers, which hide a missing #include.

The output group `lint` has all these checks. `changed_lint` has those of the files that
`--define=changed_files=` lists (changed_files.py).
"""

load("@local_tools//:defs.bzl", "USE_GCC_LIBRARY")
load("//tools:as_one.bzl", "PartsInfo")
load(":cpp_options.bzl", "cpp_headers_and_options", "is_in_library")
load(":lone_headers.bzl", "LONE_HEADERS")
load(":older_files.bzl", "OLDER_FILES")
load(":tidy_headers.bzl", "PRECOMPILED_HEADERS")

_OLDER = {path: True for path in OLDER_FILES}

def _path_if_new(file):
    return file.short_path if file.is_source and file.short_path not in _OLDER else None

def _units(targets, in_library):
    """Returns what to check in `targets`: pairs of a file, and the source files that it is made of."""
    units = []
    for target in targets:
        for file in target.files.to_list():
            parts = target[PartsInfo].files if PartsInfo in target else [file]
            sources = [part for part in parts if part.is_source and part.extension == "cc"]
            if any([in_library or _path_if_new(source) for source in sources]) or file.short_path in LONE_HEADERS + PRECOMPILED_HEADERS:
                units.append((file, parts))
    return units

def _new_files_impl(_target, ctx):
    if ctx.rule.kind not in ["cc_binary", "cc_library", "cc_test"]:
        return []
    if "-freflection" in ctx.rule.attr.copts:  # which clang cannot parse
        return []
    files = ctx.rule.attr.srcs + getattr(ctx.rule.attr, "hdrs", [])
    own = [file for target in files for file in target.files.to_list()]
    headers, options = cpp_headers_and_options(ctx.rule.attr, own, ctx.fragments.cpp)
    precompiled = [file for file in ctx.files._precompiled if file.extension == "pch"]
    changed = ",%s," % ctx.var.get("changed_files", "")
    stamps = []
    changed_stamps = []
    in_library = is_in_library(ctx.label.package) and not ctx.rule.attr.testonly
    for file, parts in _units(files, in_library):
        stamp = ctx.actions.declare_file("%s.new_files/%s" % (ctx.label.name, file.short_path))
        unused = ctx.actions.declare_file(stamp.basename + ".unused", sibling = stamp)
        arguments = ctx.actions.args()
        arguments.add_all([stamp, unused, file])
        arguments.add_joined(parts + headers.to_list(), join_with = ",", map_each = _path_if_new, omit_if_empty = False)
        arguments.add_all([ctx.file._clang_tidy, ctx.file._plugin])
        arguments.add_joined(headers, join_with = ",", omit_if_empty = False)
        arguments.add_joined(precompiled, join_with = ",")
        arguments.add_all(options + [USE_GCC_LIBRARY])
        ctx.actions.run(
            executable = ctx.executable._new_file,
            arguments = [arguments],
            inputs = depset([file, ctx.file._clang_tidy, ctx.file._plugin] + ctx.files._precompiled, transitive = [headers]),
            outputs = [stamp, unused],
            unused_inputs_list = unused,
            mnemonic = "Lint",
            progress_message = "Looking at " + file.short_path,
            use_default_shell_env = True,
        )
        stamps.append(stamp)
        if any([",%s," % part.short_path in changed for part in parts]):
            changed_stamps.append(stamp)
    return [OutputGroupInfo(changed_lint = depset(changed_stamps), lint = depset(stamps))]

new_files = aspect(
    implementation = _new_files_impl,
    attrs = {
        "_clang_tidy": attr.label(
            default = "//tools/lint:clang_tidy.yaml",
            allow_single_file = True,
        ),
        "_new_file": attr.label(
            default = "//tools/lint:new_file",
            executable = True,
            cfg = "exec",
        ),
        "_plugin": attr.label(default = "//tools/lint:own_code_only.so", allow_single_file = True),
        "_precompiled": attr.label(default = "//tools/lint:precompiled"),
    },
    fragments = ["cpp"],
)
