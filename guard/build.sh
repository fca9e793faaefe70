#!/bin/sh
# build.sh CLASS_PATH DIRECTORY: compiles the server guard against ZooKeeper's JARs and installs it in DIRECTORY.
# The guard uses only methods that are identical in 3.6 through 3.10, so a build against any of them runs on all.
set -eu
source=$(dirname "$0") tools=${JAVA_HOME:+$JAVA_HOME/bin/}
classes=$(mktemp -d)
trap 'rm -rf "$classes"' EXIT

# The excluded warnings are not about this source: Java 8 is an old target, and ZooKeeper's JARs refer to absent JARs
# and annotations.
compile() {
  # A failed attempt can leave classes behind.
  find "$classes" -type f -delete
  "${tools}javac" -J-XX:TieredStopAtLevel=1 --release 8 -Xlint:all,-options,-path,-classfile -Werror -proc:none \
    -d "$classes" "$@" "$source"/src/zkbootstrap/*.java "$source"/src/org/apache/zookeeper/server/*.java
}
omit() { echo "built the server guard without the $1, because of the errors above" >&2; }
jars=$1
compile_with() { compile -cp "$jars" -sourcepath "$source/optional" "$source/optional/zkbootstrap/$1.java"; }
# Each of these peers extends the next one.
compile_with AuthenticatingPeer ||
  { compile_with ResolvingPeer && omit 'quorum authentication hook'; } ||
  { compile_with ObservingPeer && omit 'quorum authentication hook and the protection against slow DNS'; } ||
  { compile -cp "$jars" && omit 'quorum authentication hook, the protection against slow DNS and the lost majority check'; }
mkdir -p "$2/bin"
"${tools}jar" --create --no-manifest --file "$2/zk-bootstrap-guard.jar" -C "$classes" .
install -m 755 "$source/bin/java" "$2/bin/java"
