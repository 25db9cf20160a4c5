#!/bin/sh
# One broker with 10,000 partitions, after kill -9 and idle; prints a Markdown table. Another CHECKOUT takes turns with
# this one. The data, 300 MB for each, goes to TMPDIR.
# usage: testing/benchmarks/partitions.sh [KILLS [CHECKOUT]]
set -e
root=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
refuse() {
  printf '%s\nusage: testing/benchmarks/partitions.sh [KILLS [CHECKOUT]]\n' "$1" >&2
  exit 2
}
case ${1:-5} in
  [1-9] | [1-9][0-9]) ;;
  *) refuse "KILLS is a whole number from 1 to 99, not '$1'" ;;
esac
if [ -n "$2" ]; then
  [ -d "$2/dist/lib" ] || refuse "there is no folder '$2/dist/lib': run 'make build' in that checkout"
  "$2/bin/aot-cache" make
fi
exec "$root/testing/benchmarks/run-class" -XX:TieredStopAtLevel=1 \
  io.mlog.benchmarks.ManyPartitions "${1:-5}" "${TMPDIR:-/tmp}" ${2:+"$2"} "$root"
