package org.apache.zookeeper.server.embedded;

import dev.zabkeeper.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.PortAssignment;

/** Hides the class of this name in ZooKeeper, which `ZooKeeperServerEmbedded.builder()` creates. */
class ZooKeeperServerEmbeddedImpl implements ZooKeeperServerEmbedded {
  private static final List<ServerProcess> RUNNING = new CopyOnWriteArrayList<>();

  private final Properties settings = new Properties();
  private ServerProcess server;

  ZooKeeperServerEmbeddedImpl(Properties configuration, Path baseDir, ExitHandler exitHandler) {
    settings.putAll(configuration);
    settings.putIfAbsent("dataDir", baseDir.resolve("data").toAbsolutePath().toString());
    for (String key : List.of("clientPort", "secureClientPort")) settings.replace(key, "0", String.valueOf(PortAssignment.unique()));
    // ZooKeeper turns these keys into system properties, from which the clients of some tests get their certificate.
    for (String key : settings.stringPropertyNames()) {
      if (key.startsWith("ssl.")) System.setProperty("zookeeper." + key, settings.getProperty(key));
    }
  }

  /** The roles of the servers that serve clients, such as "leader". */
  static List<String> modes() {
    return RUNNING.stream().map(server -> server.clientPort.mode()).filter(mode -> !mode.isEmpty()).toList();
  }

  @Override
  public void start() throws Exception {
    server = new ServerProcess(settings);
    RUNNING.add(server);
  }

  @Override
  public void start(long startupTimeout) throws Exception {
    start();
  }

  @Override
  public int getClientPort() {
    return Integer.parseInt(settings.getProperty("clientPort"));
  }

  @Override
  public int getSecureClientPort() {
    return Integer.parseInt(settings.getProperty("secureClientPort"));
  }

  @Override
  public String getConnectionString() {
    return settings.getProperty("clientPortAddress", "localhost") + ":" + getClientPort();
  }

  @Override
  public String getSecureConnectionString() {
    return settings.getProperty("secureClientPortAddress", "localhost") + ":" + getSecureClientPort();
  }

  @Override
  public void close() {
    if (RUNNING.remove(server)) server.stop();
  }
}
