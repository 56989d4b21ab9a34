package org.apache.zookeeper.server.embedded;

import java.util.List;

/** Hides the class of this name in ZooKeeper's tests, which reads the roles of embedded servers from their JMX beans. */
public final class ZookeeperServeInfo {
  private ZookeeperServeInfo() {}

  /** Has the role of each server that serves clients. */
  public record ServerInfo(List<String> getPeers) {
    public boolean isStandaloneMode() {
      return getPeers.contains("standalone");
    }

    public boolean isLeader() {
      return isStandaloneMode() || getPeers.contains("leader");
    }
  }

  public static ServerInfo getStatus(String beanName) {
    return new ServerInfo(ZooKeeperServerEmbeddedImpl.modes());
  }
}
