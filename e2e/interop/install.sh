#!/bin/bash
# Installs the software of the interop tests into a cache outside the repository: Apache ZooKeeper with Maven, kazoo with pip,
# go-zookeeper, porcupine, cel-go and gopher-lua as Go modules, the C client from npm, and promtool and MIT Kerberos from Debian.
# Takes a second if nothing has changed.
# Usage: [ZABKEEPER_CACHE=folder] install.sh [core]. `core` leaves out what only the long tier needs.
source "$(dirname "$0")/../kind/lib.sh"
source "$project/src/tools/shell/go.sh"
cd "$(dirname "$0")" || exit
software=$cache/interop
mkdir -p "$software"
acquire_lock interop

need_file() { # need_file PATTERN DEBIAN_PACKAGE: for packages without a program
  compgen -G "$1" >/dev/null && return
  may_install || die "a required package is missing: $2" "Install it and run this again. On Debian or Ubuntu: sudo apt-get install $2"
  install_packages "$2"
}

# if_changed NAME INPUT_FILE... -- FUNCTION: calls the function if the inputs have changed since it last succeeded
if_changed() {
  local name=$1 inputs=() stamp; shift
  while [ "$1" != -- ]; do inputs+=("$1"); shift; done; shift
  stamp=$(content_hash "${inputs[@]}" install.sh)
  [ "$(cat "$software/$name.stamp" 2>/dev/null)" = "$stamp" ] && return
  echo "interop: preparing $name"
  rm -f "$software/$name.stamp"
  "$@"
  echo "$stamp" >"$software/$name.stamp"
}

install_java() {
  rm -rf "$software/java"
  mvn -q -B -ntp -f java/pom.xml dependency:copy-dependencies -DoutputDirectory="$software/java/lib"
}
compile_java() {
  rm -rf "$software/java-classes"
  javac --release 25 -nowarn -cp "$software/java/lib/*" -d "$software/java-classes" java/*.java
}
install_python() { python_environment "$software/python" -r python/requirements.txt; }
install_python_kerberos() {
  need_file '/usr/include/python3*/Python.h' python3-dev
  rm -rf "$software/python-kerberos"
  "$software/python/bin/pip" install -q --disable-pip-version-check --target "$software/python-kerberos" -r python/kerberos-requirements.txt
}
install_go() {
  mkdir -p "$software/go"
  (cd go && go build -trimpath -buildvcs=false -o "$software/go/" ./scenario ./secure ./linearizability)
}
install_health() { (cd go && go build -trimpath -buildvcs=false -o "$software/go/" ./health); }
install_c() {
  need_file /usr/include/openssl/ssl.h libssl-dev
  need_file /usr/include/sasl/sasl.h libsasl2-dev
  rm -rf "$software/c"
  mkdir "$software/c"
  c/build.sh "$software/c"
}

need_java
need_go
if_changed java java/pom.xml -- install_java
if_changed java-classes java/pom.xml java/*.java -- compile_java
if_changed python python/requirements.txt -- install_python
if_changed go go/go.mod go/go.sum go/*/*.go -- install_go

if [ "${1:-}" != core ]; then
  need_c23
  need_packages socat=socat
  "$project/e2e/support/lab/install.sh"
  need_file '/usr/lib/*/sasl2/libdigestmd5.so*' libsasl2-modules
  PATH=$PATH:/usr/sbin need_packages krb5kdc=krb5-kdc kadmin.local=krb5-admin-server kinit=krb5-user krb5-config=libkrb5-dev
  need_file '/usr/lib/*/faketime/libfaketime.so.1' libfaketime
  if_changed python-kerberos python/kerberos-requirements.txt -- install_python_kerberos
  if_changed health go/go.mod go/go.sum go/health/*.go -- install_health
  if_changed c c/* -- install_c
  # From Debian 13 on, it is a package of its own.
  extract_program promtool promtool prometheus
fi
echo "interop: ready in $software"
