#!/bin/sh
# Measures how long operations take: creating and failing over 1,000 partitions, restarting, stopping, and ending a
# command. Prints a Markdown table.
# usage: testing/benchmarks/operations.sh
set -e
root=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
log=$(mktemp)
trap 'rm -f "$log"' EXIT
make -s -C "$root" test-one CLASS=OperationsBenchmark OPTS=-Dmlog.scale=1 >"$log" 2>&1 || { cat "$log" >&2; exit 1; }
echo "| operation | result |"
echo "|---|---|"
grep '^| ' "$log"
