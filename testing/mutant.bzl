"""mutant, scene_mutant: a bug put back on purpose, which a test must find."""

# As for tests (.bazelrc): a mutant does not run for long.
_COPTS = ["-O0"]

def _mutate(name, file, line, instead, also):
    args = " ".join(["'%s' '%s'" % pair for pair in [(line, instead)] + also])
    native.genrule(
        name = name,
        testonly = True,
        srcs = [file],
        outs = [name + ".cc"],
        cmd = "$(location mutate.sh) $< $@ " + args.replace("$", "$$"),
        tools = ["mutate.sh"],
    )

def mutant(name, file, line, instead, deps, also = [], first = 1, seeds = 3000, nodes = 0, redis = False):
    """Tests that the simulation fails when a line of `file` is another.

    The changed copy is compiled into the test itself, so the linker takes it and leaves the original
    in its library; nothing else is compiled again. Fails when the line is not there any more.

    Args:
      name: of the bug; the test is `<name>_is_caught_test`.
      file: label of the source, for instance "//actors/server:server.cc".
      line: the text to replace, which stands in the file exactly once.
      instead: what stands there in the mutant.
      deps: what the file needs.
      also: more (line, instead) pairs.
      first: the seed to begin with, which found the bug last time.
      seeds: the most to try before the bug counts as not found.
      nodes: as simulate's.
      redis: as simulate's: with Redis clients.
    """
    _mutate(name, file, line, instead, also)
    native.cc_test(
        name = name + "_is_caught_test",
        size = "medium",
        srcs = [name + ".cc"],
        copts = _COPTS,
        args = [
            "--first=%d" % first,
            "--seeds=%d" % seeds,
            "--nodes=%d" % nodes,
        ] + (["--redis"] if redis else []),
        deps = [":mutation"] + deps,
    )

def scene_mutant(name, file, line, instead, rule, deps, also = [], scenes = "//testing/scenes"):
    """The same for a written scene: the test `rule`, one of the library `scenes`, must fail."""
    _mutate(name, file, line, instead, also)
    native.cc_binary(
        name = name + "_scene",
        testonly = True,
        srcs = [name + ".cc"],
        copts = _COPTS,
        deps = [scenes] + deps,
    )
    native.sh_test(
        name = name + "_is_caught_test",
        size = "small",
        srcs = ["expect_failure.sh"],
        args = [
            "$(location :%s_scene)" % name,
            rule,
        ],
        data = [":%s_scene" % name],
    )
