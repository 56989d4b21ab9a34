package dev.zabkeeper;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig.ConfigException;

/** Runs a process in place of each QuorumPeerMain and ZooKeeperServerMain that a test starts with a zoo.cfg. */
public final class MainProcesses {
  /** Both servers have this one. */
  private static final int EXIT_CONFIG_INVALID = 2;

  private static final Map<Object, Process> RUNNING = new ConcurrentHashMap<>();

  private MainProcesses() {}

  /** Returns when the server has ended, like the method that it replaces. */
  public static void run(Object main, String zooCfg) throws IOException, ConfigException {
    Properties settings = new Properties();
    try (Reader reader = Files.newBufferedReader(Path.of(zooCfg))) {
      settings.load(reader);
    }
    Process process = ServerProcess.launch(settings);
    RUNNING.put(main, process);
    if (process.onExit().join().exitValue() == EXIT_CONFIG_INVALID) throw new ConfigException("the server rejected " + zooCfg);
  }

  /** Sends SIGTERM and waits for the exit. */
  public static void stop(Object main) {
    Process process = RUNNING.remove(main);
    if (process == null) return;
    process.destroy();
    process.onExit().join();
  }
}
