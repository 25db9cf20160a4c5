#!/bin/sh
# Installs MIT Kerberos under target with micromamba, unless it is there already. Debian's package would start a service.
set -eu
cd "$(dirname "$0")/../../.."
prefix=$PWD/target/kerberos
[ -x "$prefix/sbin/krb5kdc" ] ||
  micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge krb5==1.22.2
