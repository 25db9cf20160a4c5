#!/usr/bin/env bash
# The CPU that commands take from their start to their end, beside a broker of their own: a Markdown table of medians.
# usage: testing/benchmarks/commands.sh [RUNS]
set -e
root=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
runs=${1:-10}
make -s -C "$root" build
scratch=$(mktemp -d)
"$root/bin/server" --data-dir "$scratch/data" --bind-addr 127.0.0.1:0 --raft-addr 127.0.0.1:0 --rpc-port 0 \
  >"$scratch/screen" 2>"$scratch/log" &
broker=$!
trap 'kill "$broker" 2>/dev/null; wait "$broker" 2>/dev/null; rm -rf "$scratch"' EXIT
for ((tries = 0; tries < 300; tries++)); do
  MLOG_ADDRS=$(sed -n 's/^ *clients *\([^ ]*:[0-9]*\) .*/\1/p' "$scratch/screen")
  [ -z "$MLOG_ADDRS" ] || break
  kill -0 "$broker" 2>/dev/null || break
  sleep 0.1
done
[ -n "$MLOG_ADDRS" ] || { echo "commands.sh: the broker did not start:" >&2; cat "$scratch/log" >&2; exit 1; }
export MLOG_ADDRS MLOG_CONTEXT=none
"$root/bin/mlog" topic create --topic one >/dev/null

TIMEFORMAT='%U %S'
median() { # COMMAND…: of the seconds that it and its launcher took, as user and in the system
  for ((run = 0; run <= runs; run++)); do
    { time "$@" >/dev/null 2>&1 </dev/null; } 2>&1
  done | awk 'NR > 1 { print $1 + $2 }' | sort -n | awk '{ all[NR] = $1 } END { printf "%.2f", (all[int((NR + 1) / 2)] + all[int(NR / 2) + 1]) / 2 }'
}
echo "| command | CPU |"
echo "|---|---|"
for command in "--version" "topic list" "topic describe --topic one" "topic --help" "cluster"; do
  echo "| \`mlog $command\` | $(median "$root/bin/mlog" $command) s |"
done
