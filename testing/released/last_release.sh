#!/bin/bash
# Prints the commit of the last release, from the table in tools/docs/reference/upgrade.md. Fails
# if this tree lacks the commit, as a shallow clone or an archive does.
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.."

commit=$(sed -nE '/^\| [0-9.]+ \| [0-9a-f]{7,} \|/ { s/^\| [0-9.]+ \| ([0-9a-f]+) .*/\1/p; q }' tools/docs/reference/upgrade.md)
if [[ ! -e .git ]] || ! git rev-parse --quiet --verify "$commit^{commit}" 2>/dev/null; then
  echo "last_release.sh: the history of this tree lacks the last release, '$commit'" >&2
  exit 1
fi
