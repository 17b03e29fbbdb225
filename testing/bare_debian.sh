#!/bin/bash
# Makes a bare Debian with debootstrap, and runs both commands of the README in it, as a user with
# sudo, on a clone of HEAD. It also tries the package, and runs the other tests. It needs root and
# about 20 GB.
#
# usage: testing/bare_debian.sh 12|13 [DIRECTORY [COMMAND...]]
#
# Debian has neither GCC 16 nor CMake 4.4, so the files and folders of TOOLCHAIN are copied into
# the system. They must put both on the default PATH, and libstdc++ where ldconfig looks.
# A DIRECTORY keeps the system, and the next run continues in it. A COMMAND replaces the README's.
set -euo pipefail
clone=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/..

fail() {
  echo "bare_debian.sh: $*" >&2
  exit 1
}

make_system() {
  [[ -z $(ls -A "$root") ]] || fail "$root is not empty, and no Debian $release that this script made"
  command -v debootstrap >/dev/null || apt-get install -y --no-install-recommends debootstrap
  chmod 755 "$root"
  debootstrap --variant=minbase --include=sudo "$suite" "$root"
  cp /etc/hosts "$root/etc/"
  chroot "$root" useradd --create-home --home-dir /srv/user --uid 1000 user
  echo 'user ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/user"
  # The system shares the caller's network, so its packages must start no service.
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$root/usr/sbin/policy-rc.d"
  touch "$marker"
}

add_toolchain() {
  cp --archive --parents "${toolchain[@]}" "$root"
  chroot "$root" ldconfig
}

remove_toolchain() {
  rm -rf "${toolchain[@]/#/$root}"
  chroot "$root" ldconfig
}

copy_clone() {
  rm -rf "$root/srv/user/troupe"
  git clone --quiet --no-hardlinks "$clone" "$root/srv/user/troupe"
  chown -R 1000:1000 "$root/srv/user/troupe"
}

# Runs a command as the user of the system at $1. Not by chroot, which forbids the namespaces that
# Bazel's sandbox and some tests need.
enter() {
  mount --bind "$1" "$1"
  cd "$1"
  mount -t proc proc proc
  mount --rbind /dev dev
  mount --rbind /sys sys
  mount -t tmpfs tmpfs dev/shm
  pivot_root . mnt
  umount --lazy /mnt
  cd /srv/user/troupe
  setpriv --reuid=user --regid=user --init-groups --reset-env "${@:2}"
}

# The namespaces end with the command, and so do its mounts and processes.
inside() {
  unshare --mount --pid --kill-child bash -ec "$(declare -f enter); enter \"\$@\"" - "$root" "$@"
}

# Starts the node that its arguments name, and writes a key.
serve() {
  rm -f ~/node.log
  "$@" > >(tee ~/node.log) 2>&1 &
  until sleep 1 && grep -q '^ready' ~/node.log; do kill -0 $!; done
  [[ $(timeout 60 redis-cli -p 6371 set greeting hello) == OK ]]
}

serve_a_client() {
  serve timeout 1h tools/bazel run //tools:node -- --local_cluster=3
  [[ $(timeout 60 redis-cli -p 6372 get greeting) == hello ]]
}

serve_from_package() {
  sudo apt-get install -y --no-install-recommends ./bazel-bin/tools/package/troupe.deb
  serve troupe-node --data_dir="$(mktemp -d)"
  troupe-ctl leader
}

# The package must run with only Debian's libraries.
try_package() {
  inside tools/bazel build //tools/package:deb || fail "the package cannot be built"
  remove_toolchain
  inside bash -ec "$(declare -f serve serve_from_package); serve_from_package" || fail "the package does not serve"
  add_toolchain
  echo "passed: the package on Debian $release"
}

run_readme() {
  inside bash -ec "$(declare -f serve serve_a_client); serve_a_client" || fail "the node does not serve"
  try_package
  inside tools/bazel test --keep_going //... || fail "the usual tests do not pass"
  inside tools/bazel test --keep_going --test_tag_filters= //... || fail "the other tests do not pass"
  inside bash -c '! tools/bazel version 2>&1 | grep warning:' || fail "tools/bazel warns"
  echo "passed: Debian $release"
}

release=${1:-}
case $release in
  12) suite=bookworm ;;
  13) suite=trixie ;;
  *) fail "usage: $0 12|13 [DIRECTORY [COMMAND...]]" ;;
esac
((EUID == 0)) || fail "it needs root"
if (($# > 1)); then
  mkdir -p "$2"
  root=$(readlink -f "$2")
else
  root=$(mktemp -d -p /var/tmp)
  trap 'rm -rf --one-file-system "$root"' EXIT
fi
marker=$root/etc/troupe-bare-$suite
read -ra toolchain <<<"${TOOLCHAIN:?must list the files and folders of GCC 16 and CMake 4.4}"

[[ -e $marker ]] || make_system
add_toolchain
copy_clone
if (($# > 2)); then inside "${@:3}"; else run_readme; fi
