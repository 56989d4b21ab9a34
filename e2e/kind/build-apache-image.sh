#!/bin/bash
# Builds zabkeeper-e2e-apache:dev and loads it into the nodes: Apache ZooKeeper and Kafka from Maven, for the tests of take-overs.
# Usage: build-apache-image.sh
source "$(dirname "$0")/lib.sh"
image=zabkeeper-e2e-apache:dev
interop=$project/e2e/interop
kafka=$interop/full/applications/kafka
"$project/e2e/kind/build-client-image.sh"
acquire_lock apache-image
recipe=$(content_hash "$0" "$project"/e2e/kind/apache/* "$interop/java/pom.xml" "$kafka"/{pom.xml,*.java})

if [ "$(docker image inspect -f '{{index .Config.Labels "recipe"}}' "$image" 2>/dev/null)" != "$recipe" ]; then
  step "image $image"
  need_java
  work=$cache/apache-image
  rm -rf "$work"
  trap 'rm -rf "$work"' EXIT
  libraries() { mvn -q -B -ntp -f "$1/pom.xml" dependency:copy-dependencies -DoutputDirectory="$work/opt/$2/lib"; }
  libraries "$interop/java" zookeeper
  libraries "$kafka" kafka
  javac --release 25 -nowarn -proc:none -cp "$work/opt/kafka/lib/*" -d "$work/opt/kafka/classes" "$kafka"/{.,..}/*.java
  jlink --add-modules java.se,jdk.management,jdk.security.auth,jdk.security.jgss,jdk.unsupported --no-header-files --no-man-pages --output "$work/opt/java"
  cp "$project/e2e/kind/apache/start-zookeeper.sh" "$interop/java/logback.xml" "$work/opt/zookeeper"
  cat >"$work/Dockerfile" <<END
FROM zabkeeper-e2e-client:dev
COPY opt /opt
ENV PATH=/opt/java/bin:/usr/bin:/bin JDK_JAVA_OPTIONS="-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"
LABEL recipe=$recipe
END
  docker build -q -t "$image" "$work" >/dev/null
fi
"$project/e2e/kind/load-images.sh" "$image"
