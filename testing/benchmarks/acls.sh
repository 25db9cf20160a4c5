#!/bin/sh
# The CPU time of produce requests with 200 groups and 10,000 ACLs, against one ACL. Prints a Markdown table.
# usage: testing/benchmarks/acls.sh [ROUNDS]
set -e
root=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
case ${1:-21} in
  [1-9] | [1-9][0-9]) ;;
  *) echo "ROUNDS is a whole number from 1 to 99, not '$1'" >&2 && exit 2 ;;
esac
exec "$root/testing/benchmarks/run-class" \
  io.mlog.benchmarks.GroupAcls "${1:-21}" "${TMPDIR:-/tmp}" "$root"
