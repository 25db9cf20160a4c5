# Machines for tests of installations, to be sourced by a bash that has mount, process and network namespaces of its
# own (unshare --mount --pid --net --fork --mount-proc): they end with it and leave nothing.
#
# Each is this machine's file system below a layer in memory, without Java and Maven and with nothing of mlog, and has
# an address that the others reach. systemctl stands in for systemd (see the file beside this one).
tests=$(CDPATH= cd -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)
. "$tests/detach-disks.sh"
layers=$(mktemp -d)
trap 'cd /; umount --lazy "$layers"; rmdir "$layers"' EXIT
mount -t tmpfs tmpfs "$layers"
mount -t tmpfs tmpfs /run
ip link set lo up
ip link add lan type bridge
ip addr add 10.94.0.254/24 dev lan
ip link set lan up

machine() { # NAME NUMBER: adds one, with the address 10.94.0.NUMBER
  local root=$layers/$1/root
  mkdir -p "$layers/$1/changes" "$layers/$1/work" "$root"
  mount -t overlay overlay -o "lowerdir=/,upperdir=$layers/$1/changes,workdir=$layers/$1/work" "$root"
  mount --bind /proc "$root/proc"
  mount --rbind /dev "$root/dev"
  for folder in run tmp usr/lib/jvm usr/share/maven; do
    [ ! -d "$root/$folder" ] || mount -t tmpfs tmpfs "$root/$folder"
  done
  chmod 1777 "$root/tmp"
  mkdir -p "$root/run/systemd/system" "$root/root/downloads"
  # What waits for the ahead-of-time cache would wait for everything else that runs here.
  printf '#!/bin/sh\nexec "$@"\n' >"$layers/$1/nice"
  install "$layers/$1/nice" "$root/usr/bin/nice"
  echo 'APT::Get::Assume-Yes "true";' >"$root/etc/apt/apt.conf.d/99-nobody-is-asked"
  rm -f "$root/usr/bin/systemctl" "$root/usr/sbin/policy-rc.d"
  cp "$tests/systemctl" "$root/usr/bin/systemctl"
  printf '127.0.0.1 localhost %s\n10.94.0.1 log1\n10.94.0.2 log2\n10.94.0.3 log3\n' "$(uname -n)" >"$root/etc/hosts"

  ip netns add "$1"
  ip link add "lan-$1" type veth peer name eth0 netns "$1"
  ip link set "lan-$1" master lan up
  ip -n "$1" addr add "10.94.0.$2/24" dev eth0
  ip -n "$1" link set eth0 up
  ip -n "$1" link set lo up
}

on() { # NAME COMMAND…: runs it there as root, in the folder that downloads are in
  local name=$1
  shift
  ip netns exec "$name" env -i HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8 \
    chroot "$layers/$name/root" sh -c 'cd /root/downloads && exec "$@"' sh "$@"
}

download() { # NAME FILE…: puts the files there, in place of earlier ones
  local downloads=$layers/$1/root/root/downloads
  shift
  rm -rf "$downloads"/*
  cp "$@" "$downloads"
}

commands() { # PAGE HEADING: prints the sh blocks between that heading and the next, including those in list items
  awk -v heading="$2" '
    /^#+ / { title = $0; sub(/^#+ /, "", title); here = title == heading }
    /^ *```/ { typed = here && /^ *```sh/; next }
    typed' "$1"
}

follow() { # NAME PAGE HEADING [ARGUMENT OF env]…: runs there what the page tells to type below that heading
  echo "== on $1: $3"
  commands "$2" "$3" >"$layers/$1/root/tmp/typed"
  [ -s "$layers/$1/root/tmp/typed" ] || { echo "$2 tells nothing to type below '$3'" >&2; return 1; }
  on "$1" env "${@:4}" bash -euxo pipefail /tmp/typed
}

wait_for() { # SECONDS WHAT COMMAND…
  local end=$((SECONDS + $1)) what=$2
  shift 2
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || { echo "there was no sign of $what" >&2; exit 1; }
    sleep 0.1
  done
}

java_of() { # NAME: the process id of the one mlog that runs there
  for process in /proc/[0-9]*; do
    if [ "$(readlink "$process/root")" = "$layers/$1/root" ] && [ "$(cat "$process/comm")" = java ]; then echo "${process#/proc/}"; fi
  done 2>/dev/null
}
