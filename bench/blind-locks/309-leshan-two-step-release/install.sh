#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy) version=1.0.0 ;;
  control) version=1.1.0 ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/Worker.java" "$here/pom.xml" .
mvn -q -B "-Dlibrary.version=$version" dependency:copy-dependencies -DoutputDirectory=lib
javac -proc:none -cp 'lib/*' -d classes Worker.java
{ echo 'Class-Path: '; printf ' %s \n' lib/*.jar; } > manifest.txt
jar --create --file worker.jar --manifest manifest.txt --main-class Worker -C classes .
