#!/bin/bash
# unsuitable-java.sh CHECKOUT: starts the portable archive of a checkout on a machine without Java, and then with Java 21.
# Needs the namespaces that machines.sh names.
set -euo pipefail
. "$(dirname -- "$0")/machines.sh"

asks_for_java() { # VARIABLE=VALUE…
  local status=0
  output=$(on server env "$@" bin/mlog --version 2>&1) || status=$?
  echo "status $status: $output"
  [[ $status == 1 && $output == *'needs Java 25 or newer'*JAVA_HOME* ]]
}

machine server 1
root=$layers/server/root
tar xzf "$1"/target/mlog-portable-*.tar.gz --strip-components=1 -C "$root/root/downloads"
asks_for_java

install -D /bin/true "$root/usr/lib/jvm/21/bin/java"
echo 'JAVA_VERSION="21.0.8"' >"$root/usr/lib/jvm/21/release"
asks_for_java JAVA_HOME=/usr/lib/jvm/21
