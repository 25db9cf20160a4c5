#!/bin/sh
# What the console costs one broker: a search beside a producer, and each page with 10,000 partitions. Prints
# Markdown tables. The data, 500 MB, goes to TMPDIR.
# usage: testing/benchmarks/console.sh [ROUNDS]
set -e
root=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
case ${1:-7} in
  [1-9] | [1-9][0-9]) ;;
  *) echo "ROUNDS is a whole number from 1 to 99, not '$1'" >&2 && exit 2 ;;
esac
exec "$root/testing/benchmarks/run-class" -XX:TieredStopAtLevel=1 \
  io.mlog.benchmarks.ConsoleCost "${1:-7}" "${TMPDIR:-/tmp}" "$root"
