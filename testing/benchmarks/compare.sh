#!/bin/sh
# Builds mlog, compares it with Apache Kafka and prints Markdown tables. With --write, it also
# rewrites the figures of the performance page and the README. --help lists the options.
set -e
root=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
JAVA_HOME=$(NEED_JAVAC=1 "$root/bin/find-jdk") && export JAVA_HOME
jars=$root/testing/benchmarks/kafka-tiering/target/lib
[ -d "$jars" ] ||
  mvn -q -f "$root/testing/benchmarks/kafka-tiering/pom.xml" dependency:copy-dependencies -DincludeScope=runtime \
    "-DoutputDirectory=$jars" >&2
exec "$root/testing/benchmarks/run-class" -XX:+UseSerialGC -Xmn256m \
  io.mlog.benchmarks.comparison.KafkaComparison "$root" "$jars" "$@"
