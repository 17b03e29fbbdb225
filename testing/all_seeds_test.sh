#!/bin/bash
# Runs each of the given tests with all of its seeds (seeds.h).
export TROUPE_ALL_SEEDS=1
unset XML_OUTPUT_FILE # each test would overwrite the report of the one before
failed=0
for test in "$@"; do "$test" || failed=1; done
exit $failed
