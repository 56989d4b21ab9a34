#!/bin/bash
# Builds a base image from scratch. It has the files of a released image: the Node that src/tools/release/pins.json names, but the
# current libraries of this machine's distribution. Usage: build-base-image.sh TAG
source "$(dirname "$0")/lib.sh"
tag=$1
root=$cache/image/root
debs=$cache/image/debs
need_packages readelf=binutils
rm -rf "$root" "$debs"
mkdir -p "$debs"
packages=(libc6 libstdc++6 libgcc-s1 libatomic1 libgssapi-krb5-2 libkrb5-3 libk5crypto3 libkrb5support0 libcom-err2 libkeyutils1)
download() { (cd "$debs" && apt-get download -qq "${packages[@]}") 2>"$cache/apt.log"; }
# Downloads usually fail because the package list is missing or outdated.
download || { may_install && apt_get update && download; } ||
  die "cannot download the Debian packages for the base image." "$(tail -3 "$cache/apt.log")" \
    "If the package list is missing, run: sudo apt-get update"
package=node-linux-$(node -p process.arch)@$(node -p process.versions.node)
archive=$(cd "$debs" && npm pack --silent "$package") || die "cannot download Node from npm."
grep -qF "\"$archive\": \"$(sha256sum "$debs/$archive" | cut -d ' ' -f 1)\"" "$project/src/tools/release/pins.json" ||
  die "$archive does not have the SHA-256 that src/tools/release/pins.json names." "After an update of Node, run: make release-pins"
tar -C "$debs" -xf "$debs/$archive" package/bin/node package/LICENSE
"$project/src/tools/release/base-root.sh" "$root" "$debs/package" "$debs"/*.deb
tar -C "$root" --owner=0 --group=0 --numeric-owner -c . | docker import - "$tag" >/dev/null
rm -rf "$root" "$debs"
