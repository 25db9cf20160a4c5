#!/bin/sh
# Kills leaders of mlog and of Apache Kafka, three brokers each, under the same load; prints a Markdown table.
# usage: testing/benchmarks/failover.sh [KILLS]
set -e
root=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
JAVA_HOME=$(NEED_JAVAC=1 "$root/bin/find-jdk") && export JAVA_HOME
[ -d "$root/testing/benchmarks/kafka-broker/target/lib" ] ||
  mvn -q -f "$root/testing/benchmarks/kafka-broker/pom.xml" dependency:copy-dependencies -DincludeScope=runtime \
    "-DoutputDirectory=$root/testing/benchmarks/kafka-broker/target/lib"
make -s -C "$root" build
mvn -q -f "$root/pom.xml" -pl testing/benchmarks -am -DskipTests package dependency:copy-dependencies -DincludeScope=runtime
exec "$JAVA_HOME/bin/java" -cp "$root/testing/benchmarks/target/classes:$root/testing/benchmarks/target/dependency/*" \
  io.mlog.benchmarks.failover.FailoverComparison "$root" "$root/testing/benchmarks/kafka-broker/target/lib" "${1:-12}"
