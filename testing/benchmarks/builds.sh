#!/bin/sh
# This build beside another CHECKOUT in short turns, which tells differences of a few percent; prints a Markdown table.
# The data, 1 GB for each broker at scale 1, goes to TMPDIR.
# usage: testing/benchmarks/builds.sh CHECKOUT [ROUNDS [BROKERS [SCALE [ROW,…]]]]
set -e
root=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
refuse() {
  printf '%s\nusage: testing/benchmarks/builds.sh CHECKOUT [ROUNDS [BROKERS [SCALE [ROW,…]]]]\n' "$1" >&2
  exit 2
}
check() { # VALUE PATTERN RULE
  printf '%s\n' "$1" | grep -Eqx "$2" || refuse "$3, not '$1'"
}
rounds=${2:-7} brokers=${3:-1} scale=${4:-0.5} rows=${5:-large,single,steady}
[ -d "$1/dist/lib" ] || refuse "there is no folder '$1/dist/lib': name a checkout, and run 'make build' in it"
check "$rounds" '[1-9][0-9]?' 'ROUNDS is a whole number from 1 to 99'
check "$brokers" '1|3' 'BROKERS is 1 or 3'
check "$scale" '[1-9](\.[0-9]+)?|0\.0?[1-9][0-9]*' 'SCALE is a number from 0.01 to 9.9'
check "$rows" '(large|single|steady)(,(large|single|steady))*' 'the rows are some of large,single,steady'
[ "$1" != "$root" ] || refuse "'$1' is this checkout: name another one"
"$1/bin/aot-cache" make
exec "$root/testing/benchmarks/run-class" -XX:+UseSerialGC -Xmn256m io.mlog.benchmarks.CloseBuilds \
  "$rounds" "$brokers" "$scale" "$rows" "${TMPDIR:-/tmp}" "$1" "$root"
