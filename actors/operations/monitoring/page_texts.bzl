"""page_texts: the files of a status page as string literals. tools/cmake/CMakeLists.txt makes the same."""

load("@rules_cc//cc:defs.bzl", "cc_library")

def page_texts(name, files):
    """A library with a header FILE.inc for each of `files`."""
    for file in files:
        native.genrule(
            name = file.replace(".", "_"),
            srcs = [file],
            outs = [file + ".inc"],
            cmd = "(printf 'R\"text('; cat $<; printf ')text\"') >$@",
        )
    cc_library(name = name, hdrs = [file + ".inc" for file in files])
