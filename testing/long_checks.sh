#!/bin/bash
# Runs the checks that take too long for CI (tools/docs/internals/contributing.md).
#
# usage: testing/long_checks.sh [all] [upgrade] [asan] [tsan] [debug] [seeds] [fuzz] [plain] [cmake]
#                               [conda] [arm64] [debian] [kubernetes]
#
# The default is the first nine. The others download whole systems; conda needs a CAF 1.x at $CAF_ROOT,
# arm64 needs aarch64-linux-gnu-g++ 16 in PATH, debian needs sudo and TOOLCHAIN (bare_debian.sh),
# and kubernetes needs root and micromamba.
#
# FIRST_SEED (default: random) and SEEDS (2000) choose the seeds; FUZZ_SECONDS (300) is for each decoder.
set -uo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." || exit 1

# Every target that is not manual, also those tagged `long_checks`, and clang-tidy on all new files.
# The larger crowd of clients needs a machine that is not busy.
check_all() {
  tools/bazel test --config=lint //... &&
    tools/bazel test //testing/hosting:crowd_test --test_env=TROUPE_CLIENTS=2000
}

# Builds the programs of the last release, from the history of this tree, into the folder $1.
build_last_release() (
  local commit bazel=(tools/bazel --batch --output_base="$scratch/release_output")
  commit=$(testing/released/last_release.sh) &&
    git clone --quiet --shared --no-checkout . "$scratch/release" &&
    cd "$scratch/release" && git checkout --quiet --detach "$commit" || return
  trap '"${bazel[@]}" clean --expunge' EXIT
  "${bazel[@]}" build //tools:node //tools:ctl //testing/bank:office //testing/bank:wallets \
    //tools/examples:{hundred_shards,shop,booking_host} &&
    install -D -t "$1" bazel-bin/tools/{node/node,ctl/ctl,examples/{hundred_shards,shop,booking_host}} \
      bazel-bin/testing/bank/{office,wallets}
)

# Processes of the last release and of this tree in one cluster.
check_upgrade() {
  build_last_release "$scratch/older" &&
    tools/bazel test --keep_going --test_env=TROUPE_OLDER="$scratch/older" //testing/bank:office_test \
      //testing/bank:wallets_test //testing/bank:closed_port_test //testing/process:upgrade_test \
      //testing/process:secret_test //tools/examples:hosts_upgrade_test //testing/api:shop_test \
      //testing/api:plain_test
}

# Instrumented and unoptimised tests need several times the CPU. So fewer of them run at a time, and the
# timeouts are four times those of .bazelrc. The packages and the fuzzers have options of their own.
run_tests() {
  tools/bazel test --keep_going --build_tests_only --local_test_jobs=HOST_CPUS --test_tag_filters= \
    --test_timeout=720,3600,10800,28800 "$@" -//tools/package/... -//testing/fuzz/... -//testing/mutants/...
}

check_asan() {
  run_tests --config=asan -- //... && tools/bazel test --config=asan_subset --test_env=TROUPE_ALL_SEEDS=1
}
# Line tables are enough for a stack trace, and need far less disk than full debug information.
check_debug() { run_tests --compilation_mode=dbg --copt=-g1 -- //...; }
# The tests of the library's threads, and of the node's.
check_tsan() {
  run_tests --config=tsan -- //actors/... -//actors/core/... //proto/logging/... //storage/env/... \
    //storage/groups:groups_test //testing/host/... //testing/process/... //tools/node:all
}

check_seeds() {
  local first=${FIRST_SEED:-$((RANDOM * 32768 + RANDOM))} seeds=${SEEDS:-2000} failed=0 kind
  tools/bazel test //testing:all_seeds_test || failed=1
  tools/bazel run //testing:simulate -- --first="$first" --seeds="$seeds" || failed=1
  for kind in hosts managed machines_on_disk redis bank transfers entities wallets workflows sagas locks releases; do
    tools/bazel run //testing:simulate -- "--$kind" --first="$first" --seeds=$((seeds / 10)) || failed=1
  done
  return $failed
}

check_fuzz() {
  tools/bazel test --config=fuzz --test_timeout=86400 --cache_test_results=no \
    --test_env=TROUPE_SEED="${FIRST_SEED:-$RANDOM}" --test_env=FUZZ_SECONDS="${FUZZ_SECONDS:-300}"
}

# The library as other workspaces build it: with Bazel's own toolchain, and without precompiled headers.
check_plain() { tools/bazel build --config=plain //tools/package:core //storage:on_rocksdb; }

check_cmake() {
  tools/bazel test //tools/cmake:build_test --test_arg=-kfetched --test_env=PATH \
    --test_env=CMAKE_OPTIONS=-DCMAKE_BUILD_TYPE=Release "$@"
}

check_conda() {
  local prefix=$scratch/conda
  local options="-DCAF_ROOT=${CAF_ROOT:?must name a CAF 1.x} -DCMAKE_PREFIX_PATH=$prefix"
  options+=" -DCMAKE_CXX_COMPILER=x86_64-conda-linux-gnu-g++ -DCMAKE_EXE_LINKER_FLAGS=-Wl,-rpath-link,$prefix/lib"
  micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge \
    'cmake>=4.4' glog 'gxx_linux-64>=16' \
    libabseil libboost-headers libprotobuf nlohmann_json openssl rocksdb simdjson xxhash zstd &&
    check_cmake --test_env=CAF_ROOT --test_env=PATH="$prefix/bin:/usr/bin" --test_env=CMAKE_OPTIONS="$options"
}

check_arm64() {
  tools/cmake/arm64_sysroot.sh "$scratch/arm64" && ARM64_SYSROOT=$scratch/arm64 tools/bazel test --config=qemu
}

check_debian() {
  sudo --preserve-env=TOOLCHAIN testing/bare_debian.sh 12 && sudo --preserve-env=TOOLCHAIN testing/bare_debian.sh 13
}

# The shipped manifests on a real control plane (testing/kubernetes/README.md).
check_kubernetes() {
  local prefix=$scratch/kubernetes
  ((EUID == 0)) || { skipped+=("kubernetes (its namespaces and mounts need root)") && return; }
  micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge \
    coredns etcd kubernetes-client=1.34 kubernetes-server=1.34 &&
    tools/bazel test //testing/kubernetes:operations_test --test_output=streamed \
      --test_env=KUBERNETES_BIN="$prefix/bin"
}

scratch=$(mktemp -d) || exit 1
trap 'rm -rf "$scratch"' EXIT

(($# > 0)) || set -- all upgrade asan tsan debug seeds fuzz plain cmake
for name in "$@"; do
  declare -F "check_$name" >/dev/null || { echo "$0: no check is called '$name'" >&2 && exit 2; }
done

passed=() failed=() skipped=()
for name in "$@"; do
  if ! "check_$name"; then
    failed+=("$name")
  elif [[ ${skipped[*]} != *"$name ("* ]]; then
    passed+=("$name")
  fi
done
((${#skipped[@]} == 0)) || echo "SKIPPED: ${skipped[*]}"
((${#failed[@]} == 0)) || { echo "FAILED: ${failed[*]}" && exit 1; }
echo "passed: ${passed[*]:-nothing}"
