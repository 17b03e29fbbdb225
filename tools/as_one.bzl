"""as_one: files that read the same headers, compiled as one, which reads them once."""

PartsInfo = provider("A joined file.", fields = {"files": "the files that it is made of"})

def _joined_impl(ctx):
    if ctx.var.get("as_one") == "no":
        return [DefaultInfo(files = depset(ctx.files.srcs))]
    joined = ctx.actions.declare_file(ctx.label.name)
    ctx.actions.run_shell(
        command = """for file in "${@:2}"; do echo "#line 1 \\"$file\\""; cat "$file"; done >"$1" """,
        arguments = [joined.path] + [file.path for file in ctx.files.srcs],
        inputs = ctx.files.srcs,
        outputs = [joined],
    )
    return [DefaultInfo(files = depset([joined])), PartsInfo(files = ctx.files.srcs)]

_joined = rule(
    implementation = _joined_impl,
    attrs = {"srcs": attr.label_list(allow_files = [".cc"])},
)

def as_one(srcs, name = None, visibility = None):
    """Sources for a cc_library or cc_test: `srcs`, compiled as one file.

    It is named after the first of them, unless another package needs a `name` that ends with .cc.
    Messages of the compiler name each file and line as ever.
    With --define=as_one=no each file is compiled alone.
    """
    name = name or "as_one/" + srcs[0]
    _joined(name = name, srcs = srcs, visibility = visibility)
    return [name]
