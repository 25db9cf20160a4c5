#!/bin/sh
# Measures a link from Kafka: its rate and CPU compared with MirrorMaker 2 (copy), and its lag and
# cutover with many partitions and a heap of 256 MiB (steady). The defaults need 6 GB in TMPDIR.
# usage: testing/benchmarks/links.sh [--rows copy,steady] [--rounds 3] [--records 4000000]
#          [--partitions 1000] [--rate 5000] [--seconds 30]
set -e
root=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
JAVA_HOME=$(NEED_JAVAC=1 "$root/bin/find-jdk") && export JAVA_HOME
jars=$root/testing/benchmarks/target/kafka-programs
[ -d "$jars" ] ||
  mvn -q -f "$root/testing/system-tests/programs/pom.xml" dependency:copy-dependencies -DincludeScope=runtime \
    -DexcludeArtifactIds=slf4j-simple "-DoutputDirectory=$jars" >&2
exec "$root/testing/benchmarks/run-class" -XX:+UseSerialGC -Xmn64m "-Djava.io.tmpdir=${TMPDIR:-/tmp}" \
  io.mlog.benchmarks.links.LinkComparison "$root" "$jars" "$@"
