#!/bin/sh
# The npm of the stand-in for node:26-slim. It installs without a registry, by copying the packages
# that the image has, whatever versions package.json asks for. Every other command, such as
# `npm start`, goes to the real npm, which therefore treats signals as it does in the public image.
set -eu
packages=/usr/local/share/offline-packages

case ${1:-} in
  install | i) ;;
  ci)
    if [ ! -f package-lock.json ]; then
      echo 'npm ci needs a package-lock.json.' >&2
      exit 1
    fi
    rm -rf node_modules
    ;;
  *) exec node /usr/local/lib/node_modules/npm/bin/npm-cli.js "$@" ;;
esac

wanted=$(node --print 'Object.keys(require("./package.json").dependencies ?? {}).join(" ")')
for name in $wanted; do
  if [ ! -d "$packages/$name" ]; then
    echo "This image can install only pg, mysql2, mongodb and ioredis, and package.json asks for $name." >&2
    exit 1
  fi
done
mkdir -p node_modules
cp -R "$packages/." node_modules
