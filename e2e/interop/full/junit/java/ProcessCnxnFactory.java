package dev.zabkeeper;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import org.apache.zookeeper.PortAssignment;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.ZooKeeperServer;

/** Starts a process in place of a test's standalone ZooKeeperServer, which only provides the settings and never runs. */
public final class ProcessCnxnFactory extends NIOServerCnxnFactory {
  private static ServerProcess lastStarted;
  private static int lastPort;

  private InetSocketAddress address;
  private ServerProcess server;

  @Override
  public void configure(InetSocketAddress address, int maxClientCnxns, int backlog, boolean secure) {
    // Tests that listen on all addresses connect to the loopback address.
    String host = address.getAddress().isAnyLocalAddress() ? "127.0.0.1" : address.getHostString();
    this.address = new InetSocketAddress(host, address.getPort() == 0 ? PortAssignment.unique() : address.getPort());
    this.secure = secure;
    setMaxClientCnxnsPerHost(maxClientCnxns);
  }

  @Override
  public void startup(ZooKeeperServer embedded, boolean startServer) throws IOException, InterruptedException {
    setZooKeeperServer(embedded);
    // ServerProcess asks a plaintext port whether the server serves.
    Map<String, Object> settings = new HashMap<>(Map.of(
        "clientPort", secure ? PortAssignment.unique() : getLocalPort(),
        "clientPortAddress", address.getHostString(),
        "maxClientCnxns", getMaxClientCnxnsPerHost(),
        "dataDir", embedded.getTxnLogFactory().getSnapDir().getAbsoluteFile().getParent(),
        "dataLogDir", embedded.getTxnLogFactory().getDataLogDir().getAbsoluteFile().getParent(),
        "tickTime", embedded.getTickTime(),
        "minSessionTimeout", embedded.getMinSessionTimeout(),
        "maxSessionTimeout", embedded.getMaxSessionTimeout()));
    if (secure) settings.putAll(Map.of("secureClientPort", getLocalPort(), "secureClientPortAddress", address.getHostString()));
    if (!startServer) {
      // This is the second port of the server that has just started.
      lastStarted.stop();
      settings.put("clientPort", lastPort);
    }
    server = new ServerProcess(settings);
    lastStarted = server;
    lastPort = getLocalPort();
  }

  /** Tests expect one set of metrics for the whole JVM. */
  public static Map<String, Object> metrics() {
    return lastStarted.clientPort.metrics();
  }

  @Override
  public void shutdown() {
    if (server != null) server.stop();
  }

  /** With an empty list, a test that checks each connection would pass without checking anything. */
  @Override
  public Iterable<ServerCnxn> getConnections() {
    throw new UnsupportedOperationException("the connections are in another process");
  }

  @Override
  public InetSocketAddress getLocalAddress() {
    return address;
  }

  @Override
  public int getLocalPort() {
    return address.getPort();
  }
}
