#!/bin/sh
# Measures the schema registry: the CPU of validation, its memory, and the time to reject hostile schemas. Prints a
# Markdown table. Takes about three minutes and 4 GB of disk space.
# usage: testing/benchmarks/schemas.sh
set -e
root=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
log=$(mktemp)
trap 'rm -f "$log"' EXIT
make -s -C "$root" test-one CLASS=SchemaBenchmark OPTS='-Dtest.jvm=-Xmx1g -Dmlog.scale=1' >"$log" 2>&1 || { cat "$log" >&2; exit 1; }
echo "| measurement | result |"
echo "|---|---|"
grep '^| ' "$log"
