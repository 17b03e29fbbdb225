workspace(name = "troupe")

load("//third_party/bazel:repositories.bzl", "debian_repositories", "require_bazel_4")

require_bazel_4()

# Everything outside this tree comes from Debian packages (third_party/packages.txt); nothing is
# downloaded.
debian_repositories()
