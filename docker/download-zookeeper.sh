#!/bin/sh
# download-zookeeper.sh DIRECTORY: downloads Apache's binary release, verifies its signature, and unpacks it in DIRECTORY.
# Reads the Dockerfile's arguments ZOOKEEPER_VERSION, ZOOKEEPER_MIRRORS and ZOOKEEPER_KEYS_URL.
set -eu
destination=$(cd "$1" && pwd)
name=apache-zookeeper-$ZOOKEEPER_VERSION-bin

fail() {
  printf 'error: %s\n  fix: %s\n' "$1" "$2" >&2
  exit 1
}
use_image='or take ZooKeeper from an image: --build-arg ZOOKEEPER_IMAGE=zookeeper:3.9'
download() { # URL FILE
  curl --fail --silent --show-error --location --connect-timeout 20 --speed-time 60 --retry 2 --output "$2" "$1"
}
download_release() {
  for mirror in $ZOOKEEPER_MIRRORS; do
    url=${mirror%/}/zookeeper-$ZOOKEEPER_VERSION/$name.tar.gz
    download "$url.asc" signature && download "$url" archive && return
  done
  return 1
}

echo "$ZOOKEEPER_VERSION" | grep -Eqx '[0-9]+\.[0-9]+\.[0-9]+' ||
  fail "ZOOKEEPER_VERSION is \"$ZOOKEEPER_VERSION\", which is not a patch release" 'specify all three numbers, such as 3.10.0'

[ ! -s /run/secrets/ca-certificates ] || export CURL_CA_BUNDLE=/run/secrets/ca-certificates
GNUPGHOME=$(mktemp -d)
export GNUPGHOME
trap 'rm -rf "$GNUPGHOME"' EXIT
cd "$GNUPGHOME"

download "$ZOOKEEPER_KEYS_URL" keys ||
  fail "cannot download the signing keys from $ZOOKEEPER_KEYS_URL" "set ZOOKEEPER_KEYS_URL to a trusted copy, $use_image"
download_release ||
  fail "cannot download ZooKeeper $ZOOKEEPER_VERSION from $ZOOKEEPER_MIRRORS" "check ZOOKEEPER_VERSION, set ZOOKEEPER_MIRRORS, $use_image"

# The import fails if any one key is unusable, so only the verification decides.
gpg --batch --quiet --no-autostart --import keys || true
# A release remains valid after its key expires. The exit code alone would also accept a revoked key.
if ! gpg --batch --no-autostart --status-file status --verify signature archive ||
  ! grep -Eq '^\[GNUPG:\] (GOODSIG|EXPKEYSIG) ' status || grep -q '^\[GNUPG:\] KEYREVOKED' status; then
  fail "$url has no valid signature from a key in $ZOOKEEPER_KEYS_URL" "do not use this file; set ZOOKEEPER_MIRRORS to another mirror, $use_image"
fi

# Extracting by name rejects the signed archive of another version.
tar --extract --gzip --no-same-owner --file archive --directory "$destination" "$name" ||
  fail "$url does not contain $name" "set ZOOKEEPER_MIRRORS to another mirror, $use_image"
