"""The options with which tools other than the toolchain parse C++."""

def is_in_library(path):
    return path.partition("/")[0] in ("actors", "proto", "storage")

def search_paths(context):
    """Returns the options with which a compiler finds the headers of a compilation context."""
    paths = ["-iquote" + path for path in context.quote_includes.to_list() or ["."]]
    paths += ["-I" + path for path in context.includes.to_list()]
    return paths + ["-isystem" + path for path in context.system_includes.to_list()]

def cpp_headers_and_options(attr, own, cpp):
    """Returns what a tool needs to parse a C++ rule's files, without precompiled headers.

    Args:
      attr: the attributes of the rule.
      own: the files that the rule lists.
      cpp: the configuration fragment.
    """
    context = cc_common.merge_cc_infos(
        cc_infos = [dep[CcInfo] for dep in attr.deps if CcInfo in dep],
    ).compilation_context
    options = ["-xc++", "-Wall", "-Wextra", "-Wno-cpp", "-Wno-missing-field-initializers"]
    options += [option for option in cpp.cxxopts if option.startswith("-std=")]
    options += [option for option in getattr(attr, "copts", []) if option[:2] in ("-D", "-U")]
    options += ["-D" + define for define in context.defines.to_list()]
    options += search_paths(context)
    headers = depset([file for file in own if file.extension == "h"], transitive = [context.headers])
    return headers, options
