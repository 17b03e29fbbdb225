#!/bin/bash
# Unpacks Debian's arm64 libraries into DIRECTORY, and writes DIRECTORY/toolchain.cmake for them. CAF and
# glog cannot be installed beside the native packages.
#
# usage: tools/cmake/arm64_sysroot.sh DIRECTORY
set -euo pipefail
mkdir -p "${1:?usage: $0 DIRECTORY}"/apt/{lists,archives}/partial
root=$(readlink -f "$1")

apt_for_arm64() {
  apt-get -qq -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o Debug::NoLocking=true \
    -o Dir::State="$root/apt" -o Dir::State::status=/dev/null -o Dir::Cache="$root/apt" "$@"
}

apt_for_arm64 update
apt_for_arm64 install --download-only --no-install-recommends libabsl-dev libc6-dev libcaf-dev \
  libgoogle-glog-dev libprotobuf-dev libsimdjson-dev libssl-dev libxxhash-dev libzstd-dev \
  nlohmann-json3-dev libboost-dev
for package in "$root"/apt/archives/*.deb; do dpkg-deb --extract "$package" "$root"; done
# Debian's is too old for the programs of GCC 16.
cp --remove-destination "$(aarch64-linux-gnu-g++ -print-file-name=libstdc++.so.6)" "$root/usr/lib/aarch64-linux-gnu/"
[[ -e $root/lib ]] || ln -s usr/lib "$root/lib"
# An absolute link would lead out of the sysroot.
find "$root" -lname '/*' | while read -r link; do ln -sfn "$root$(readlink "$link")" "$link"; done

cat >"$root/toolchain.cmake" <<'END'
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_CXX_COMPILER aarch64-linux-gnu-g++)
set(CMAKE_SYSROOT "${CMAKE_CURRENT_LIST_DIR}")
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
END
