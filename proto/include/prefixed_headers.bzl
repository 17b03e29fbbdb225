"""prefixed_headers: for each key of `paths`, a header troupe/KEY that includes the source file at its value."""

def _impl(ctx):
    headers = []
    for name, path in ctx.attr.paths.items():
        header = ctx.actions.declare_file("troupe/" + name)

        # A relative path, because a search could find a program's file of the same name first.
        steps = [".."] * header.path.count("/") + [ctx.label.workspace_root, path]
        ctx.actions.write(header, '#include "%s"\n' % "/".join([step for step in steps if step]))
        headers.append(header)
    return [DefaultInfo(files = depset(headers))]

prefixed_headers = rule(implementation = _impl, attrs = {"paths": attr.string_dict()})
