#!/usr/bin/env bash
# Downloads Apache Kafka for the tests that need KAFKA_HOME.
#   tests/download-kafka.sh DIRECTORY
set -euo pipefail
[ $# = 1 ] || { echo "usage: tests/download-kafka.sh DIRECTORY" >&2; exit 2; }
version=4.4.0 slf4j=1.7.36
archive=kafka_2.13-$version.tgz logger=slf4j-simple-$slf4j.jar

# download URL ALGORITHM: saves a file, and compares it with the checksum that is published next to it.
download() {
  local checksum published
  curl -fsSL --retry 3 -o "${1##*/}" "$1"
  checksum=$("$2sum" "${1##*/}" | cut -d ' ' -f 1)
  # Apache prints its checksums in groups of capital letters.
  published=$(curl -fsSL --retry 3 "$1.$2" | tr -d '[:space:]')
  [[ ${published,,} = *"$checksum"* ]] || { echo "error: $1 does not match its checksum; run this again" >&2; exit 1; }
}

mkdir -p "$1"
cd "$1"
download "https://archive.apache.org/dist/kafka/$version/$archive" sha512
tar -xzf "$archive" --strip-components 1
rm "$archive"

# The tests parse the output of Kafka's tools. They configure slf4j-simple, which logs to standard error.
cd libs
rm -f log4j-slf4j*.jar
download "https://repo.maven.apache.org/maven2/org/slf4j/slf4j-simple/$slf4j/$logger" sha1
