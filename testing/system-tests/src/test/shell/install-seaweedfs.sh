#!/bin/sh
# Installs SeaweedFS under target with micromamba, unless it is there already.
# Before raising the version, check the new one for ports and telemetry that the tests' flags do not turn off.
set -eu
cd "$(dirname "$0")/../../.."
version=4.18
prefix=$PWD/target/seaweedfs

if [ -x "$prefix/bin/weed" ] && ls "$prefix"/conda-meta/seaweedfs-$version-*.json >/dev/null 2>&1; then
  exit 0
fi
if ! command -v micromamba >/dev/null; then
  echo "SeaweedFS comes from conda-forge: install micromamba and put it on PATH" >&2
  exit 1
fi
rm -rf "$prefix"
micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "seaweedfs==$version"
