#!/bin/sh
# Times each feature through each of its interfaces, on a small and a large input. Prints a Markdown table.
# usage: testing/benchmarks/features.sh [--scenarios NAME,…] [--percent N] [--checkout DIRECTORY] [--data DIRECTORY]
# --percent scales the inputs. --checkout names another built checkout, whose broker and commands are measured.
set -e
root=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
exec "$root/testing/benchmarks/run-class" -XX:+UseSerialGC -Xmn256m io.mlog.benchmarks.features.FeatureTable "$root" "$@"
