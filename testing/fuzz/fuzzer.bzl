"""fuzzer: a program of libFuzzer, with the sanitizers for addresses and undefined behaviour.

Only the files that the fuzzer is to see into are compiled again, with its instrumentation.
Everything else comes from the ordinary libraries.
"""

load("@local_tools//:defs.bzl", "USE_GCC_LIBRARY")
load("//tools/lint:cpp_options.bzl", "search_paths")

_CLANG = "/usr/bin/clang++-22"
_OPTIONS = ["-O1", "-gline-tables-only", "-fno-omit-frame-pointer", "-fno-sanitize-recover=all"]
_SANITIZERS = "address,undefined"

SourcesInfo = provider("What a cc_library is compiled from.", fields = ["files"])

def _sources_impl(_target, ctx):
    return [SourcesInfo(files = ctx.rule.files.srcs if hasattr(ctx.rule.files, "srcs") else [])]

_sources = aspect(implementation = _sources_impl)

def _compile(ctx, file, context):
    compiled = ctx.actions.declare_file("%s.objects/%s.o" % (ctx.label.name, file.short_path))
    arguments = ctx.actions.args()
    arguments.add_all([USE_GCC_LIBRARY, "-std=c++23", "-Wno-cpp", "-fsanitize=fuzzer-no-link," + _SANITIZERS] + _OPTIONS)
    arguments.add_all(search_paths(context))
    arguments.add_all(["-include", ctx.file._plain_abseil, "-c", file, "-o", compiled])
    ctx.actions.run(
        executable = _CLANG,
        arguments = [arguments],
        inputs = depset([file, ctx.file._plain_abseil] + ctx.files.srcs, transitive = [context.headers]),
        outputs = [compiled],
        mnemonic = "CompileFuzzed",
        use_default_shell_env = True,
    )
    return compiled

def _link(ctx, objects, linking):
    program = ctx.actions.declare_file(ctx.label.name)
    inputs = linking.linker_inputs.to_list()
    libraries = [
        library.static_library or library.pic_static_library
        for one in inputs
        for library in one.libraries
        if library.static_library or library.pic_static_library
    ]
    arguments = ctx.actions.args()
    arguments.add_all([USE_GCC_LIBRARY, "-fsanitize=fuzzer," + _SANITIZERS, "--ld-path=/usr/bin/ld.lld-19"])
    arguments.add_all(objects)

    # Where the fuzzer has its own copy of a file, that one comes first.
    arguments.add("-Wl,--allow-multiple-definition,--whole-archive")
    arguments.add_all([
        library.static_library or library.pic_static_library
        for one in inputs
        for library in one.libraries
        if library.alwayslink
    ])
    arguments.add("-Wl,--no-whole-archive,--start-group")
    arguments.add_all(libraries)
    arguments.add("-Wl,--end-group")
    arguments.add_all([flag for one in inputs for flag in one.user_link_flags])
    arguments.add_all(["-o", program])
    ctx.actions.run(
        executable = _CLANG,
        arguments = [arguments],
        inputs = objects + libraries,
        outputs = [program],
        mnemonic = "LinkFuzzer",
    )
    return program

def _fuzzer_impl(ctx):
    info = cc_common.merge_cc_infos(cc_infos = [dep[CcInfo] for dep in ctx.attr.decoders])
    files = list(ctx.files.srcs)
    for dep, names in ctx.attr.decoders.items():
        wanted = names.split(" ")
        found = [file for file in dep[SourcesInfo].files if file.basename in wanted]
        if len(found) != len(wanted):
            fail("%s has only %s of %s" % (dep.label, [file.basename for file in found], wanted))
        files += found
    context = info.compilation_context
    objects = [_compile(ctx, file, context) for file in files if file.extension == "cc"]
    return [DefaultInfo(executable = _link(ctx, objects, info.linking_context))]

fuzzer = rule(
    implementation = _fuzzer_impl,
    attrs = {
        "srcs": attr.label_list(allow_files = [".cc", ".h"]),
        # For each library, the names of its files that the fuzzer sees into. Of files that are
        # compiled as one, the first stands for all.
        "decoders": attr.label_keyed_string_dict(
            aspects = [_sources],
            providers = [CcInfo],
        ),
        "_plain_abseil": attr.label(default = "//testing/fuzz:plain_abseil.inc", allow_single_file = True),
    },
    executable = True,
)
