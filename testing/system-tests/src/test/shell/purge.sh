#!/bin/bash
# purge.sh CHECKOUT: runs the package's postrm on a temporary machine. Needs the namespaces that machines.sh names.
set -euo pipefail
checkout=$1
# shellcheck source=/dev/null
. "$(dirname -- "$0")/machines.sh"

machine log1 1
download log1 "$checkout/infra/debian/postrm" "$checkout/infra/mlog.conf"

purge_with() { # FILE LINE: purges an installation that has the line in that file of /etc/mlog
  on log1 rm -rf /etc/mlog
  on log1 install -D mlog.conf /etc/mlog/mlog.conf
  echo "$2" | on log1 tee -a "/etc/mlog/$1"
  on log1 sh postrm purge
}

purge_with mlog.conf cluster-key=the-key
on log1 grep -q the-key /etc/mlog/mlog.conf
purge_with environment MLOG_CLUSTER_KEY=the-key
on log1 grep -q the-key /etc/mlog/environment
purge_with mlog.conf retention-ms=1
on log1 test ! -e /etc/mlog
on log1 sh postrm purge
