#!/bin/bash
# Builds zabkeeper-e2e-kdc:dev and loads it into the nodes: the krb5kdc of this machine, with a directory that has the database of a realm.
# Usage: build-kdc-image.sh DIRECTORY
source "$(dirname "$0")/lib.sh"
image=zabkeeper-e2e-kdc:dev
programs=(/usr/sbin/krb5kdc /usr/lib/*/krb5/plugins/kdb/db2.so /lib/*-gnu/libverto-*.so.1)
mapfile -t libraries < <(ldd "${programs[@]}" | grep -oP '/\S+(?= \()' | sort -u)
tar -c --dereference --hard-dereference -C / "${programs[@]#/}" "${libraries[@]#/}" "${1#/}" | docker import - "$image" >/dev/null
"$project/e2e/kind/load-images.sh" "$image"
