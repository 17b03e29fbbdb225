workspace(name = "troupe")

load("//third_party/bazel:local_tools.bzl", "local_tools")
load("//third_party/bazel:repositories.bzl", "debian_repositories", "require_bazel_4")

require_bazel_4()

# All libraries come from Debian packages (third_party/packages.txt); nothing is downloaded.
debian_repositories()

local_tools(name = "local_tools")
