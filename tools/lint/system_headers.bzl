"""system_headers: precompiles headers of Debian's packages for clang-tidy.

clang-tidy cannot read those of //third_party/precompiled, which are of another version of clang.
"""

def system_headers(name, headers):
    """Makes NAME.pch of `headers`, and NAME.d, which lists all files in it."""
    native.genrule(
        name = name,
        outs = [name + ".pch", name + ".d"],
        cmd = " ".join([
            "nice clang++-22 -std=c++20 -xc++-header /dev/null",
            "-fpch-instantiate-templates -Xclang -fno-pch-timestamp",
            "-o $(location %s.pch) -MD -MF $(location %s.d)" % (name, name),
        ] + ["-include " + header for header in headers]),
        tags = ["manual"],
    )
