"""installed_library: C++ libraries as other build systems use them, in one tree of files."""

_SCHEMAS = "proto/generated/troupe/"

def _is_installed(header):
    """Leaves out precompiled headers, and those that forward from troupe/…."""
    return ".precompiled." not in header.dirname and header.owner.package != "proto/include"

def _impl(ctx):
    tree = ctx.actions.declare_directory(ctx.label.name)
    info = cc_common.merge_cc_infos(cc_infos = [dep[CcInfo] for dep in ctx.attr.deps])
    archives = []
    flags = []
    for input in info.linking_context.linker_inputs.to_list():
        archives += [lib.static_library or lib.pic_static_library for lib in input.libraries]
        flags += input.user_link_flags
    headers = [file for file in info.compilation_context.headers.to_list() if _is_installed(file)]

    args = ctx.actions.args()
    args.add(tree.path)
    args.add("--cmake", ctx.file._cmake)
    args.add("--template", ctx.file._template)
    args.add("--script", ctx.file._script)
    args.add_all("--archives", archives)
    args.add_all("--headers", [file.short_path.replace(_SCHEMAS, "") + "=" + file.path for file in headers])

    # Each begins with '-'.
    args.add_all(flags, uniquify = True, format_each = "--link=%s")

    # The headers must mean the same in a program as in the library.
    args.add_all(info.compilation_context.defines, format_each = "--define=%s")
    args.add_all([o[2:] for o in ctx.fragments.cpp.copts if o.startswith("-DTROUPE_")], format_each = "--define=%s")
    ctx.actions.run(
        executable = ctx.executable._make_library,
        arguments = [args],
        inputs = archives + headers + [ctx.file._cmake, ctx.file._template, ctx.file._script],
        outputs = [tree],
        use_default_shell_env = True,
        mnemonic = "Library",
        progress_message = "Gathering %s" % tree.short_path,
    )
    return [DefaultInfo(files = depset([tree]), runfiles = ctx.runfiles([tree]))]

installed_library = rule(
    implementation = _impl,
    attrs = {
        "deps": attr.label_list(providers = [CcInfo]),
        "_cmake": attr.label(default = "@local_tools//:bin/cmake", allow_single_file = True),
        "_template": attr.label(default = "//tools/package:troupe-config.cmake.in", allow_single_file = True),
        "_script": attr.label(default = "//tools/package:write_package_files.cmake", allow_single_file = True),
        "_make_library": attr.label(default = "//tools/package:make_library", executable = True, cfg = "host"),
    },
    fragments = ["cpp"],
)
