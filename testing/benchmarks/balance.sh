#!/bin/sh
# Measures the balancer: the time to plan, the latency of a producer while a fourth broker gets its share, and the idle
# CPU. Prints a Markdown table. Takes about 20 minutes and 6 GB of disk space.
# usage: testing/benchmarks/balance.sh
set -e
root=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
log=$(mktemp)
trap 'rm -f "$log"' EXIT
# Tests run with the quick compiler only; the planner is measured with both compilers, as in a broker.
make -s -C "$root" test-one CLASS=BalanceBenchmark OPTS='-Dtest.jvm=-Xmx1g -Dmlog.scale=1' >"$log" 2>&1 || { cat "$log" >&2; exit 1; }
echo "| measurement | result |"
echo "|---|---|"
grep '^| ' "$log"
