"""cmake_file_list: the files of cmake_parts as CMake variables."""

load(":parts.bzl", "CmakePartsInfo")

def _variable(name, values):
    return "set(troupe_%s\n%s)\n" % (name, "".join(['  "%s"\n' % value for value in sorted(values)]))

def _impl(ctx):
    text = "# Generated from the Bazel build: tools/bazel run //tools/cmake:update\n"
    parts = ctx.attr.parts[CmakePartsInfo]
    for part, units in parts.units.items():
        text += _variable(part + "_units", ["\n    ".join([f.path for f in unit.files]) for unit in units])
    own = [file for file in parts.headers if not file.owner.workspace_name]
    text += _variable("headers", [file.path for file in own if file.is_source])
    ctx.actions.write(ctx.outputs.out, text)

cmake_file_list = rule(
    implementation = _impl,
    attrs = {"out": attr.output(), "parts": attr.label(providers = [CmakePartsInfo])},
)
