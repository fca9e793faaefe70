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
optional=$source/optional
# The quorum authentication hook extends the classes of the lost majority check.
compile -cp "$1" "$optional"/zkbootstrap/*.java ||
  { compile -cp "$1" -sourcepath "$optional" "$optional/zkbootstrap/ObservingPeer.java" && omit 'quorum authentication hook'; } ||
  { compile -cp "$1" && omit 'quorum authentication hook and the lost majority check'; }
mkdir -p "$2/bin"
"${tools}jar" --create --no-manifest --file "$2/zk-bootstrap-guard.jar" -C "$classes" .
install -m 755 "$source/bin/java" "$2/bin/java"
