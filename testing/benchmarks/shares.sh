#!/bin/sh
# Compares the share groups of mlog and Apache Kafka with 1 and 16 workers; prints a Markdown table.
# usage: testing/benchmarks/shares.sh [--rounds 5] [--warm-up 2] [--seconds 8] [--records 4000000] [--brokers kafka,mlog]
set -e
root=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
JAVA_HOME=$(NEED_JAVAC=1 "$root/bin/find-jdk") && export JAVA_HOME
jars=$root/testing/benchmarks/kafka-broker/target/lib
[ -d "$jars" ] ||
  mvn -q -f "$root/testing/benchmarks/kafka-broker/pom.xml" dependency:copy-dependencies -DincludeScope=runtime \
    "-DoutputDirectory=$jars" >&2
exec "$root/testing/benchmarks/run-class" -XX:+UseParallelGC io.mlog.benchmarks.ShareComparison "$root" "$jars" "$@"
