"""schema: the C++ library of a .proto file.

Protobuf allows each file name only once in a process, so protoc sees this folder as troupe/proto.
"""

load("@rules_cc//cc:defs.bzl", "cc_library")

def schema(name, imports = [], **kwargs):
    """Defines `<name>_cc_proto`, with the header troupe/proto/<name>.pb.h.

    Args:
      name: of the file, without `.proto`.
      imports: the names of the schemas that it imports.
      **kwargs: for the library.
    """
    stem = "troupe/proto/" + name
    native.genrule(
        name = name + "_proto",
        srcs = [each + ".proto" for each in [name] + imports],
        outs = ["generated/%s.pb.%s" % (stem, extension) for extension in ["cc", "h"]],
        cmd = " ".join([
            "$(execpath //third_party:protoc)",
            "--proto_path=troupe/proto=$$(dirname $(execpath %s.proto))" % name,
            "--cpp_out=$(RULEDIR)/generated",
            stem + ".proto",
        ]),
        tools = ["//third_party:protoc"],
    )
    cc_library(
        name = name + "_cc_proto",
        srcs = ["generated/%s.pb.cc" % stem],
        hdrs = ["generated/%s.pb.h" % stem],
        includes = ["generated"],
        deps = [":%s_cc_proto" % each for each in imports] + ["//third_party:protobuf"],
        **kwargs
    )
