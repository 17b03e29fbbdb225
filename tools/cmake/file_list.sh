#!/bin/sh
# usage: file_list.sh update|check
set -eu
current=tools/cmake/current_files.cmake
if [ "$1" = update ]; then
  cat $current >"$BUILD_WORKSPACE_DIRECTORY/tools/cmake/files.cmake"
elif ! diff tools/cmake/files.cmake $current; then
  echo "files.cmake is out of date: run tools/bazel run //tools/cmake:update"
  exit 1
fi
