"""debian_package: a Debian package from files of the tree and what Bazel builds."""

def _impl(ctx):
    made = ctx.outputs.out
    args = ctx.actions.args()
    args.add(made)
    args.add("--control", ctx.file.control)
    args.add("--status", ctx.info_file)
    args.add("--program", ctx.executable.program)
    args.add_all("--script", ctx.files.scripts, format_each = "%s")
    placed = []
    for source, path in ctx.attr.files.items():
        for file in source[DefaultInfo].files.to_list():
            placed.append(file)
            args.add("--file", "%s=%s" % (path + file.basename if path.endswith("/") else path, file.path))
    for page in ctx.files._manual:
        placed.append(page)
        path = page.path[len(ctx.attr._manual.label.package) + 1:]
        args.add("--file", "usr/share/doc/%s/%s=%s" % (made.basename[:-len(".deb")], path, page.path))
    ctx.actions.run(
        executable = ctx.executable._make_deb,
        arguments = [args],
        inputs = placed + ctx.files.scripts + [ctx.file.control, ctx.info_file],
        tools = [ctx.executable.program],
        outputs = [made],
        mnemonic = "Deb",
        progress_message = "Packing %s" % made.short_path,
    )
    return [DefaultInfo(files = depset([made]))]

debian_package = rule(
    implementation = _impl,
    attrs = {
        "control": attr.label(allow_single_file = True, doc = "Without Version, Architecture and Installed-Size."),
        "files": attr.label_keyed_string_dict(allow_files = True, doc = "Where each is installed; below it if that ends with '/'."),
        "out": attr.output(mandatory = True, doc = "PACKAGE.deb"),
        "program": attr.label(executable = True, cfg = "target", doc = "Its --version is the package's."),
        "scripts": attr.label_list(allow_files = True, doc = "postinst and so on, by these names."),
        "_make_deb": attr.label(default = "//tools/package:make_deb", executable = True, cfg = "host"),
        "_manual": attr.label(default = "//tools/docs:pages"),
    },
)
