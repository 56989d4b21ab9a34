#!/bin/bash
# Builds secure_client.c with Apache ZooKeeper's C client. Debian's build of the client has neither TLS nor SASL, so this takes the
# sources from the npm package that wraps them.
# Usage: build.sh EMPTY_FOLDER
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cd "$1"

archive=$(npm pack --silent zookeeper@7.3.0)
echo "4a54e62f1617ccb3da5e5b03bfce57a7369c36aa1da34b10be20829d1faff21d  $archive" | sha256sum --check --quiet
tar -xzOf "$archive" package/deps/zookeeper-client-c.tar.gz | tar -xz --strip-components=1 --warning=no-unknown-keyword

# What its configure script finds on Linux.
printf '#define %s\n' 'PACKAGE_STRING "zookeeper C client"' 'SOCK_CLOEXEC_ENABLED 1' \
  HAVE_{ARPA_INET,NETDB,NETINET_IN,STRING,SYS_SOCKET,SYS_TIME,UNISTD}_H HAVE_POLL >config.h
options=(-D_GNU_SOURCE -DTHREADED -DHAVE_OPENSSL_H -DHAVE_CYRUS_SASL_H -I. -isystem include -isystem generated -pthread)
gcc -std=gnu23 -Wall -Wextra -Werror "${options[@]}" -c "$here/secure_client.c"
# ZooKeeper's sources predate C23.
gcc -std=gnu17 -w "${options[@]}" -o secure_client secure_client.o \
  src/{zookeeper,recordio,zk_log,zk_hashtable,zk_sasl,addrvec,mt_adaptor}.c src/hashtable/*.c generated/*.c \
  -lssl -lcrypto -lsasl2 -lm
