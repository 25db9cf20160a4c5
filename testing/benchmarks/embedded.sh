#!/bin/sh
# Compares the starts of mlog-test with those of spring-kafka-test's broker, each in JVMs of its own, one after the other.
# usage: testing/benchmarks/embedded.sh [ROUNDS]
set -e
root=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
JAVA_HOME=$(NEED_JAVAC=1 "$root/bin/find-jdk") && export JAVA_HOME
here=$root/testing/benchmarks/embedded
[ -d "$here/target/lib" ] ||
  mvn -q -B -ntp -f "$here/pom.xml" dependency:copy-dependencies "-DoutputDirectory=$here/target/lib" >&2
mvn -q -B -ntp -f "$root/pom.xml" -pl api/mlog-test -am -DskipTests package >&2
jars=$(ls "$root"/api/mlog-test/target/mlog-test-*.jar):$here/target/lib/*
"$JAVA_HOME/bin/javac" -d "$here/target/classes" -cp "$jars" "$here"/src/main/java/io/mlog/benchmarks/embedded/*.java
round=0
while [ "$round" -lt "${1:-4}" ]; do
  for broker in mlog-test mlog-test-3 spring-kafka-test; do
    "$JAVA_HOME/bin/java" -cp "$here/target/classes:$jars" io.mlog.benchmarks.embedded.Starts $broker 2>/dev/null | grep "first:"
  done
  round=$((round + 1))
done
