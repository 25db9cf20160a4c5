#!/bin/sh
# Measures a broker with a heap of 256 MiB and ten million keys: the CPU time that the key index adds
# to producing (always), that of a lookup (lookups), and conditional writes against PostgreSQL (writes).
# The row "writes" needs Debian's package postgresql. The defaults need 8 GB in TMPDIR.
# usage: testing/benchmarks/keys.sh [--rows lookups,writes] [--keys 10000000] [--rounds 5] [--requests 100000]
set -e
root=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
exec "$root/testing/benchmarks/run-class" -XX:+UseSerialGC -Xmn64m "-Djava.io.tmpdir=${TMPDIR:-/tmp}" \
  io.mlog.benchmarks.keys.KeyBenchmark "$root" "$@"
