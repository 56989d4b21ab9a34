#!/bin/bash
# Fills the folder ROOT with everything that the image has besides /app: Node, the libraries that it links, and those of Kerberos. It
# runs none of these files, so it works for any architecture.
# Usage: base-root.sh ROOT NODE_FOLDER DEBIAN_PACKAGE...
set -euo pipefail
umask 022
root=$1 node=$2
shift 2
unpacked=$(mktemp -d)
trap 'rm -rf "$unpacked"' EXIT
mkdir -p "$root"/{etc,tmp,usr/local/bin,usr/share/doc/node,var/lib/dpkg/status.d}

for package in "$@"; do
  dpkg-deb --extract "$package" "$unpacked"
  # Scanners look here for the packages of an image without dpkg.
  dpkg-deb --field "$package" >"$root/var/lib/dpkg/status.d/$(dpkg-deb --field "$package" Package)"
done

# Unchanged, so that users can compare it with the published file.
install -m 755 "$node/bin/node" "$root/usr/local/bin/node"
cp "$node/LICENSE" "$root/usr/share/doc/node/"
wanted=(-name 'ld-linux*' -o -name copyright -o -name os-release)
kerberos=(libgssapi_krb5.so libkrb5.so libk5crypto.so libkrb5support.so libcom_err.so libkeyutils.so libresolv.so)
for library in "${kerberos[@]}" $(readelf --dynamic "$node/bin/node" | sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p'); do wanted+=(-o -name "$library*"); done
(cd "$unpacked" && find . \( "${wanted[@]}" \) ! -name '*.py' -exec cp --no-dereference --parents -t "$root" {} +)
# Newer distributions have the loader below /usr, but Node expects it at the old place.
for folder in lib lib64; do
  [ -e "$root/$folder" ] || [ ! -e "$root/usr/$folder" ] || ln -s "usr/$folder" "$root/$folder"
done

printf 'root:x:0:0:root:/:/sbin/nologin\nzabkeeper:x:65532:65532:zabkeeper:/data:/sbin/nologin\n' >"$root/etc/passwd"
printf 'root:x:0:\nzabkeeper:x:65532:\n' >"$root/etc/group"
echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
chmod 1777 "$root/tmp"
# A new volume gets the mode of its mount point, and the container may run as any user.
mkdir -p "$root"/{conf,bitnami}
mkdir -m 777 "$root"/{data,datalog,bitnami/zookeeper}
