"""prefixed_headers: for each of `paths`, a header troupe/PATH that includes the source file."""

def _impl(ctx):
    headers = []
    for path in ctx.attr.paths:
        header = ctx.actions.declare_file("troupe/" + path)

        # A relative path, because a search could find a program's file of the same name first.
        steps = [".."] * header.path.count("/") + [ctx.label.workspace_root, path]
        ctx.actions.write(header, '#include "%s"\n' % "/".join([step for step in steps if step]))
        headers.append(header)
    return [DefaultInfo(files = depset(headers))]

prefixed_headers = rule(implementation = _impl, attrs = {"paths": attr.string_list()})
