#!/bin/sh
# Installs the packages of python/serializers.txt under target with micromamba, unless they are there already.
set -eu
cd "$(dirname "$0")/../../.."
packages=src/test/python/serializers.txt
prefix=$PWD/target/python

if cmp -s "$packages" "$prefix/installed.txt"; then
  exit 0
fi
if ! command -v micromamba >/dev/null; then
  echo "Confluent's Python serializers come from conda-forge: install micromamba and put it on PATH" >&2
  exit 1
fi
rm -rf "$prefix"
micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge --file "$packages"
cp "$packages" "$prefix/installed.txt"
