#!/bin/sh
# Compares mlog with Apache Kafka's broker: gathers Kafka's jars, builds, runs, prints a Markdown table.
# usage: testing/benchmarks/compare.sh [ROUNDS] [SCALE] [--rows NAME,…] [--brokers NAME,…] [--with CHECKOUT] [--data FOLDER]
set -e
root=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
JAVA_HOME=$(NEED_JAVAC=1 "$root/bin/find-jdk") && export JAVA_HOME
for jars in kafka-broker kafka-tools; do
  [ -d "$root/testing/benchmarks/$jars/target/lib" ] ||
    mvn -q -f "$root/testing/benchmarks/$jars/pom.xml" dependency:copy-dependencies -DincludeScope=runtime \
      "-DoutputDirectory=$root/testing/benchmarks/$jars/target/lib" >&2
done
mvn -q -f "$root/pom.xml" -pl testing/benchmarks -am -DskipTests package dependency:copy-dependencies -DincludeScope=runtime >&2
exec "$JAVA_HOME/bin/java" -cp "$root/testing/benchmarks/target/classes:$root/testing/benchmarks/target/dependency/*" \
  io.mlog.benchmarks.KafkaComparison "$root" "$root/testing/benchmarks/kafka-broker/target/lib" \
  "$root/testing/benchmarks/kafka-tools/target/lib" "$@"
