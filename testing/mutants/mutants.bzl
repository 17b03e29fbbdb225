"""Rules that copy the mutated files, and link the copies into the programs that check them."""

def _text_impl(ctx):
    ctx.actions.write(ctx.outputs.out, ctx.attr.text)

_text = rule(
    implementation = _text_impl,
    attrs = {"out": attr.output(), "text": attr.string()},
)

def _json_file(name, value):
    _text(name = name + "_json", out = name + ".json", text = json.encode(value))

def _files(mutants):
    return sorted({mutant["file"]: True for mutant in mutants})

def _name_of(file):
    return file[:-len(".cc")].replace("/", "_")

def _folder(file):
    return file.rpartition("/")[0]

def copies_in(folder, mutants):
    """Returns the libraries of the mutated copies of a folder's files."""
    return [":" + _name_of(file) for file in _files(mutants) if _folder(file) == folder]

def mutated_copies(name, mutants, libraries):
    """For each mutated file, one copy with all its mutants, and a library of that copy.

    Args:
      name: of a filegroup of the copies.
      mutants: rows of the table.
      libraries: for each folder, the library that has the originals.
    """
    for file in _files(mutants):
        copy = _name_of(file)
        original = "//%s:%s" % (_folder(file), file.rpartition("/")[2])
        _json_file(copy, {each["name"]: each["edits"] for each in mutants if each["file"] == file})
        native.genrule(
            name = copy + "_copy",
            srcs = ["mutate.py", original, copy + ".json"],
            outs = [copy + ".cc"],
            cmd = "python3 $(location mutate.py) $(location %s) $(location %s.json) $@" % (original, copy),
        )

        # A library is linked before those that it depends on, and the first definition counts.
        native.cc_library(
            name = copy,
            testonly = True,
            srcs = [copy + ".cc"],
            copts = ["-O0", "-w"],
            linkopts = ["-Wl,--allow-multiple-definition"],
            tags = ["manual"],
            deps = [libraries[_folder(file)]],
            alwayslink = True,
        )
    native.filegroup(name = name, srcs = [_name_of(file) + ".cc" for file in _files(mutants)])

def mutant_plan(name, mutants, programs, named_only = False):
    """The file `<name>.json` for run.py, and a filegroup `name` of the programs that it runs.

    Args:
      name: of the plan.
      mutants: rows of the table.
      programs: for each program, the libraries of its `tests`, and the `folders` that they reach.
      named_only: links a copy only into the programs that one of its mutants names.
    """
    built = {}
    for program, parts in programs.items():
        if named_only:
            files = _files([each for each in mutants if program in each["checks"]])
        else:
            files = [file for file in _files(mutants) if _folder(file) in parts["folders"]]
        if not files:
            continue
        binary = "%s_%s" % (name, program)
        native.cc_binary(
            name = binary,
            testonly = True,
            tags = ["manual"],
            deps = [":" + _name_of(file) for file in files] + parts["tests"],
        )
        built[program] = {"path": "%s/%s" % (native.package_name(), binary), "files": files}

    # As pairs, because json.encode sorts the keys of a dict.
    _json_file(name, {"mutants": mutants, "programs": built.items()})
    native.filegroup(
        name = name,
        testonly = True,
        srcs = [":%s_%s" % (name, program) for program in built],
        tags = ["manual"],
    )
