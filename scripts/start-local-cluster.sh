#!/usr/bin/env bash
# Starts a cluster of three brokers on this machine and waits until all are ready. If the cluster is partly running,
# starts only the brokers that have stopped.
#
#   LOCAL_CLUSTER_DIR   directory for data and logs (default: that of mlog server, such as ~/.local/share/mlog): node1,
#                       node2, node3, node1.log, …; the previous run's log is node1.log.1, and the file addrs lists the
#                       brokers' addresses
#   LOCAL_CLUSTER_PORT  first of nine consecutive ports, three per broker (default 9092, or 9192, 9292, … if one of
#                       the nine is in use)
#   LOCAL_CLUSTER_HOST  listen address (default 127.0.0.1); on any other address, a new cluster needs MLOG_INSECURE=true
#
# Arguments such as --log-level are passed to every broker. Stop the cluster with scripts/stop-local-cluster.sh.
home=$(CDPATH= cd -- "$(dirname -- "$0")/.." && pwd)
dir=${LOCAL_CLUSTER_DIR:-$("$home/bin/mlog" cluster local-directory --move)} || exit 1
export LOCAL_CLUSTER_DIR=$dir
host=${LOCAL_CLUSTER_HOST:-127.0.0.1}
nodes='1 2 3'
patience=60

gossip() { echo $((first + 3 * ($1 - 1))); }
raft() { echo $((first + 3 * ($1 - 1) + 1)); }
rpc() { echo $((first + 3 * ($1 - 1) + 2)); }
pid_file() { echo "$dir/node$1.pid"; }
alive() { [ -f "$(pid_file "$1")" ] && kill -0 "$(cat "$(pid_file "$1")")" 2>/dev/null; }

is_free() { # FIRST: whether nobody listens on any of the nine ports
  for ((port = $1; port < $1 + 9; port++)); do
    ! (exec 3<>"/dev/tcp/$host/$port") 2>/dev/null || return 1
  done
}

choose_ports() {
  for first in 9092 9192 9292 9392 9492; do
    is_free "$first" && return
  done
  echo "mlog: found no nine consecutive free ports starting at 9092, 9192, … 9492: set LOCAL_CLUSTER_PORT to the first of nine free ports" >&2
  exit 1
}

exec_in_new_session() { # COMMAND…: macOS has Perl, but no setsid
  command -v setsid >/dev/null && exec setsid "$@"
  exec perl -MPOSIX -e 'setsid; exec @ARGV or die "$ARGV[0]: $!\n"' "$@"
}

say_and_stop() {
  echo "mlog: $1" >&2
  "$home/scripts/stop-local-cluster.sh" >&2
  exit 1
}

umask o-rwx # The logs can quote records.
mkdir -p "$dir" || exit 1
# A PID file outlives a restart of the machine, after which its number can belong to another process.
for file in "$dir"/node*.pid; do
  case $(ps -ww -o args= -p "$(cat "$file" 2>/dev/null)" 2>/dev/null) in
    '' | *' --node-id node-'*) ;;
    *) rm -f "$file" ;;
  esac
done
missing=
for n in $nodes; do
  alive "$n" || missing="$missing $n"
done
case $missing in
  '')
    echo "mlog: the local cluster is already running: stop it with scripts/stop-local-cluster.sh" >&2
    exit 1
    ;;
  ' 1 2 3')
    first=${LOCAL_CLUSTER_PORT:-}
    [ -n "$first" ] || choose_ports
    echo "$first" >"$dir/port"
    ;;
  *) first=$(cat "$dir/port") ;;
esac

for n in $missing; do
  peers=
  for other in $nodes; do
    [ "$other" = "$n" ] || peers="$peers --peer $host:$(gossip "$other")"
  done
  [ ! -s "$dir/node$n.log" ] || mv "$dir/node$n.log" "$dir/node$n.log.1"
  # shellcheck disable=SC2086 # the peers are several words
  exec_in_new_session "$home/bin/server" --node-id "node-$n" --data-dir "$dir/node$n" --bind-addr "$host:$(gossip "$n")" \
    --raft-addr "$host:$(raft "$n")" --rpc-port "$(rpc "$n")" --bootstrap-expect 3 $peers "$@" \
    >"$dir/node$n.log" 2>&1 </dev/null &
  echo $! >"$(pid_file "$n")"
done

"$home/bin/await-ready" "$patience" "$host:$(rpc 1)" "$host:$(rpc 2)" "$host:$(rpc 3)" &
waiting=$!
while kill -0 "$waiting" 2>/dev/null; do
  for n in $nodes; do
    alive "$n" || { kill "$waiting"; say_and_stop "node-$n exited; the last line of $dir/node$n.log is: $(tail -n 1 "$dir/node$n.log")"; }
  done
  sleep 0.1
done
wait "$waiting" || say_and_stop "the cluster is not ready after $patience s: see the logs $dir/node1.log to node3.log"

addrs=$host:$(rpc 1),$host:$(rpc 2),$host:$(rpc 3)
echo "$addrs" >"$dir/addrs"
echo "three brokers are ready: ${addrs//,/, }"
for n in $nodes; do
  echo "  node-$n  process $(cat "$(pid_file "$n")")  log $dir/node$n.log"
done
echo "to use them with mlog commands, run: export MLOG_ADDRS=$addrs"
echo "stop them with scripts/stop-local-cluster.sh (or make local-cluster-stop)"
