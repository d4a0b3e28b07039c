#!/bin/sh
# Compiles the C files here for x86-64 and arm64, with Zig's compiler: pip install ziglang==0.17.1
# All run on any Linux: the library is linked to no C library, and the programs are static. The
# build id of each is a digest of its sources, and a test compares them.
set -eu
cd "$(dirname "$0")"
id_of() { cat "$1" build.sh | sha256sum | cut -c 1-40; }
for pair in amd64=x86_64 arm64=aarch64; do
  compile="python3 -m ziglang cc -target ${pair#*=}-linux-musl -std=gnu23 -Wall -Wextra -Werror"
  $compile -O2 -fPIC -c -o preload.o preload.c
  python3 -m ziglang ld.lld -shared --strip-all --build-id="0x$(id_of preload.c)" -o "preload-${pair%=*}.so" preload.o
  for name in guard overlay drop-packets; do
    $compile -Os -static -s -Wl,--build-id="0x$(id_of $name.c)" -o "$name-${pair%=*}" $name.c
  done
done
rm preload.o
