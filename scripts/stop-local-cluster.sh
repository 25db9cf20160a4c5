#!/bin/sh
# Stops the brokers that scripts/start-local-cluster.sh started, and keeps their data.
# LOCAL_CLUSTER_DIR must be the same as when they were started.
home=$(CDPATH= cd -- "$(dirname -- "$0")/.." && pwd)
dir=${LOCAL_CLUSTER_DIR:-$("$home/bin/mlog" cluster local-directory)} || exit 1
patience=30
stopped=0

# A PID file outlives a restart of the machine, after which its number can belong to another process.
for file in "$dir"/node*.pid; do
  case $(ps -ww -o args= -p "$(cat "$file" 2>/dev/null)" 2>/dev/null) in
    '' | *' --node-id node-'*) ;;
    *) rm -f "$file" ;;
  esac
done
for file in "$dir"/node*.pid; do
  [ -f "$file" ] || continue
  kill "$(cat "$file")" 2>/dev/null && stopped=$((stopped + 1))
done
for file in "$dir"/node*.pid; do
  [ -f "$file" ] || continue
  pid=$(cat "$file")
  tenths=0
  while kill -0 "$pid" 2>/dev/null; do
    if [ "$tenths" -ge $((patience * 10)) ]; then
      echo "mlog: process $pid did not stop within $patience s, killing it; no acknowledged records are lost" >&2
      kill -9 "$pid" 2>/dev/null
    fi
    sleep 0.1
    tenths=$((tenths + 1))
  done
  rm -f "$file"
done
[ "$stopped" = 1 ] && brokers=broker || brokers=brokers
echo "stopped $stopped $brokers; the data is kept in $dir"
