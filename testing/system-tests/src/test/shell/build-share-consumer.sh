#!/bin/sh
# Builds c/share-consumer.c as target/librdkafka/share-consumer. The first run also builds librdkafka, in about a minute.
# The share consumer needs librdkafka 2.15 or newer, which Debian and conda-forge do not have. Confluent's Node.js
# client contains its sources.
set -eu
cd "$(dirname "$0")/../../.."
package=@confluentinc/kafka-javascript@1.11.1
program=$PWD/src/test/c/share-consumer.c
prefix=$PWD/target/librdkafka

if [ "$(cat "$prefix/installed.txt" 2>/dev/null)" != "$package" ]; then
  rm -rf "$prefix"
  mkdir -p "$prefix"
  cd "$prefix"
  tar -xzf "$(npm pack --silent "$package")" --strip-components=3 package/deps/librdkafka
  ./configure --no-download --disable-optimization --disable-debug-symbols \
    --disable-zlib --disable-zstd --disable-ssl --disable-gssapi --disable-curl --disable-lz4-ext >build.log
  make -C src -j2 librdkafka.a >>build.log
  echo "$package" >installed.txt
fi
gcc -Wall -Werror -I "$prefix/src" -o "$prefix/share-consumer" "$program" "$prefix/src/librdkafka.a" -lm -ldl -pthread
