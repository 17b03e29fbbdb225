"""new_files: an aspect that has new_file.py look at each new C++ and Python file of a target.

`bazel test` applies it to all that it tests (.bazelrc). What is compiled at once is looked at in one
action, so Bazel looks again only at what has changed.
"""

load("//tools:as_one.bzl", "PartsInfo")
load(":cpp_options.bzl", "cpp_headers_and_options")
load(":older_files.bzl", "OLDER_FILES")

_OLDER = {path: True for path in OLDER_FILES}

_CPP_RULES = ["cc_binary", "cc_library", "cc_test"]
_PYTHON_RULES = ["py_binary", "py_library", "py_test"]

def _is_new(file):
    return file.is_source and file.short_path not in _OLDER and file.extension in ["cc", "h", "py"]

def _with_headers(sources, headers):
    """Returns the sources and, out of `headers`, those of the same names."""
    names = [source.short_path[:-2] + "h" for source in sources]
    return sources + [headers.pop(name) for name in names if name in headers]

def _units(files):
    """Returns what to look at: pairs of a file, and the new files that are in it or belong to it.

    Args:
      files: the targets that the rule lists.
    """
    headers = {
        file.short_path: file
        for target in files
        for file in target.files.to_list()
        if file.extension == "h" and _is_new(file)
    }
    units = []
    for target in files:
        for file in target.files.to_list():
            parts = target[PartsInfo].files if PartsInfo in target else [file]
            new = [part for part in parts if part.extension != "h" and _is_new(part)]
            if new:
                units.append((file, _with_headers(new, headers)))
    return units + [(header, [header]) for header in headers.values()]

def _new_files_impl(target, ctx):
    if ctx.rule.kind not in _CPP_RULES + _PYTHON_RULES:
        return []
    files = ctx.rule.attr.srcs + getattr(ctx.rule.attr, "hdrs", [])
    own = [file for target in files for file in target.files.to_list()]
    if ctx.rule.kind in _CPP_RULES:
        headers, options = cpp_headers_and_options(ctx, own)
        modules = depset()
    else:
        headers, options = depset(), []
        modules = target[PyInfo].transitive_sources
    stamps = []
    for file, new in _units(files):
        stamp = ctx.actions.declare_file("%s.new_files/%s" % (ctx.label.name, file.short_path))
        unused = ctx.actions.declare_file(stamp.basename + ".unused", sibling = stamp)
        arguments = ctx.actions.args()
        arguments.add_all([stamp, unused, file])
        arguments.add_joined(new, join_with = ",")
        arguments.add(ctx.file._clang_tidy)
        arguments.add_joined(headers, join_with = ",", omit_if_empty = False)
        arguments.add_all(options)
        ctx.actions.run(
            executable = ctx.executable._new_file,
            arguments = [arguments],
            inputs = depset([file, ctx.file._clang_tidy] + new, transitive = [headers, modules]),
            outputs = [stamp, unused],
            unused_inputs_list = unused,
            mnemonic = "Lint",
            progress_message = "Looking at " + file.short_path,
            use_default_shell_env = True,
        )
        stamps.append(stamp)
    return [OutputGroupInfo(lint = depset(stamps))]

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
    },
    fragments = ["cpp"],
)
