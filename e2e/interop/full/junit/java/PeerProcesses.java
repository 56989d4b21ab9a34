package dev.zabkeeper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.PortAssignment;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeer.ServerState;
import org.objenesis.ObjenesisHelper;

/** Starts a process in place of each QuorumPeer of a test, which only provides the settings and never runs. */
public final class PeerProcesses {
  private static final Map<QuorumPeer, ServerProcess> RUNNING = new ConcurrentHashMap<>();

  private PeerProcesses() {}

  public static void start(QuorumPeer peer) throws IOException, InterruptedException {
    String dataDir = peer.getTxnFactory().getSnapDir().getAbsoluteFile().getParent();
    Files.writeString(Path.of(dataDir, "myid"), Long.toString(peer.getMyId()));
    Map<String, Object> settings = new HashMap<>(Map.of(
        "clientPort", peer.getClientPort() > 0 ? peer.getClientPort() : PortAssignment.unique(),
        "maxClientCnxns", Math.max(0, peer.getMaxClientCnxnsPerHost()),
        "dataDir", dataDir,
        "tickTime", peer.getTickTime(),
        "initLimit", peer.getInitLimit(),
        "syncLimit", peer.getSyncLimit(),
        "localSessionsEnabled", peer.areLocalSessionsEnabled(),
        "localSessionsUpgradingEnabled", peer.isLocalSessionsUpgradingEnabled()));
    if (peer.getSecureClientPort() > 0) settings.put("secureClientPort", peer.getSecureClientPort());
    peer.getView().forEach((id, member) -> settings.put("server." + id, member));
    RUNNING.put(peer, new ServerProcess(settings));
  }

  public static void stop(QuorumPeer peer) {
    ServerProcess server = RUNNING.remove(peer);
    if (server != null) server.stop();
    peer.leader = null;
  }

  /** A process reads its settings only at its start. */
  public static void applySettings(QuorumPeer peer) throws IOException, InterruptedException {
    if (!RUNNING.containsKey(peer)) return;
    stop(peer);
    start(peer);
  }

  public static ServerState state(QuorumPeer peer) {
    ServerProcess server = RUNNING.get(peer);
    return switch (server == null ? "" : server.clientPort.mode()) {
      case "leader" -> ServerState.LEADING;
      case "follower" -> ServerState.FOLLOWING;
      case "observer" -> ServerState.OBSERVING;
      default -> ServerState.LOOKING;
    };
  }

  /** Tests find the leader by comparing the field `leader` with null. */
  public static void markLeader() {
    for (QuorumPeer peer : RUNNING.keySet()) {
      peer.leader = state(peer) == ServerState.LEADING ? ObjenesisHelper.newInstance(Leader.class) : null;
    }
  }
}
