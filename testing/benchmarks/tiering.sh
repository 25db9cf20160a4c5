#!/bin/sh
# Measures tiered storage: remote reads compared with Apache Kafka, produce latency during uploads,
# and reads from a slow store. Prints a Markdown table for each row. The data goes to TMPDIR.
# usage: testing/benchmarks/tiering.sh [--rows read,produce,delay] [--rounds 5] [--warm-up 6] [--mib 2048]
#          [--seconds 8] [--rate 20000] [--other-disk /dev/shm] [--delay-ms 200]
set -e
root=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
JAVA_HOME=$(NEED_JAVAC=1 "$root/bin/find-jdk") && export JAVA_HOME
jars=$root/testing/benchmarks/kafka-tiering/target/lib
[ -d "$jars" ] ||
  mvn -q -f "$root/testing/benchmarks/kafka-tiering/pom.xml" dependency:copy-dependencies -DincludeScope=runtime \
    "-DoutputDirectory=$jars" >&2
exec "$root/testing/benchmarks/run-class" -XX:+UseSerialGC -Xmn64m "-Djava.io.tmpdir=${TMPDIR:-/tmp}" \
  io.mlog.benchmarks.tiering.TieringComparison "$root" "$jars" "$@"
