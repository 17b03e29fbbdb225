"""layers_test: each layer of actors/ depends only on those before it (README.md)."""

load("//testing:deps_test.bzl", "deps_test")

def layers_test(name, layers):
    """A test suite with a deps_test for each layer but the last.

    Args:
      name: of the suite.
      layers: in their order, the folder of each layer with the public targets that it implements.
        A layer consists of these, and of all targets in its folder that any public target uses.
    """
    everything = [target for targets in layers.values() for target in targets]
    folders = layers.keys()
    for i, folder in enumerate(folders[:-1]):
        later = folders[i + 1:]
        in_folder = "filter('^//actors/%s[/:]', deps(set(%s)))" % (folder, " ".join(everything))
        deps_test(
            name = "%s_%s" % (folder, name),
            forbidden = ["//actors/%s/..." % each for each in later],
            more = struct(query = " + ".join([in_folder] + layers[folder]), scope = everything),
            scope_target = layers[folder][0],
        )
    native.test_suite(name = name, tests = ["%s_%s" % (folder, name) for folder in folders[:-1]])
