#!/bin/sh
# Compiles the program against the jars that your build tool has listed in target/jars, and writes
# the options with which `java` starts it.
set -e
cd "$(dirname "$0")"
class_path="$PWD/target/classes:$(cat target/jars)"
javac -nowarn -proc:none -cp "$class_path" -d target/classes ./*.java
# Without the first two options, several short-lived JVMs spend most of their time on optimising.
printf '%s\n' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "\"$class_path\"" >target/args
