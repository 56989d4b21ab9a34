package dev.zabkeeper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;

/** A server in a child process, configured like the server that a test would have started in this JVM. */
public final class ServerProcess {
  /** One argument per line. The command reads zoo.cfg in its working directory. */
  private static final List<String> COMMAND = System.getenv("SERVER_COMMAND").lines().toList();

  private static final String SERVER_PROPERTY = "(zookeeper|znode|readonlymode|jute)\\..*|java\\.security\\.(auth\\.login\\.config|krb5\\.conf)";
  private static final String JAAS_PROPERTY = "java.security.auth.login.config";
  private static final String SECTION_PROPERTY = "zookeeper.sasl.serverconfig";
  private static final int POLL_INTERVAL_MS = 50;

  static {
    // Some tests leave their servers running.
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
  }

  private final Process process;
  public final ClientPort clientPort;

  /** Starts the server with these keys of zoo.cfg. Waits until it serves, or as a member of an ensemble until it listens. */
  public ServerProcess(Map<?, ?> settings) throws IOException, InterruptedException {
    process = launch(settings);
    Object host = settings.get("clientPortAddress");
    clientPort = new ClientPort(host == null ? "127.0.0.1" : host.toString(), Integer.parseInt(settings.get("clientPort").toString()));
    boolean isMember = settings.keySet().stream().anyMatch(key -> key.toString().startsWith("server."));
    waitUntil(isMember ? clientPort::isOpen : clientPort::isServing);
  }

  /** Starts the server with these keys of zoo.cfg, and does not wait for it. */
  static Process launch(Map<?, ?> settings) throws IOException {
    Map<String, String> properties = serverProperties();
    Map<Object, Object> config = new TreeMap<>();
    properties.forEach((key, value) -> config.put(key.replaceFirst("^zookeeper\\.", ""), value));
    config.putIfAbsent("admin.enableServer", false);
    config.put("reconfigEnabled", QuorumPeerConfig.isReconfigEnabled());
    config.putAll(settings);
    Path file = Files.createTempDirectory("server").resolve("zoo.cfg");
    if (System.getProperty(SECTION_PROPERTY) != null && !properties.containsKey(JAAS_PROPERTY)) {
      Path jaasFile = Files.writeString(file.resolveSibling("jaas.conf"), serverSection());
      properties.put(JAAS_PROPERTY, jaasFile.toString());
      config.put(JAAS_PROPERTY, jaasFile);
    }
    Files.write(file, config.entrySet().stream().map(Object::toString).toList());

    ProcessBuilder builder = new ProcessBuilder(COMMAND).directory(file.getParent().toFile()).inheritIO();
    // For SERVER_UNDER_TEST=apache, which reads some of the settings only from system properties.
    String flags = properties.entrySet().stream().map(entry -> "\"-D" + entry + "\"").collect(Collectors.joining(" "));
    builder.environment().put("JDK_JAVA_OPTIONS", flags);
    return builder.start();
  }

  /** Waits for a condition while the server runs. The timeout of the test interrupts it. */
  public void waitUntil(BooleanSupplier condition) throws IOException, InterruptedException {
    while (!condition.getAsBoolean()) {
      if (!process.isAlive()) throw new IOException("the server exited with code " + process.exitValue());
      Thread.sleep(POLL_INTERVAL_MS);
    }
  }

  /** Sends SIGTERM and waits for the exit. */
  public void stop() {
    process.destroy();
    process.onExit().join();
  }

  /** Sends SIGKILL and waits for the exit. */
  public void kill() {
    process.destroyForcibly().onExit().join();
  }

  /** As a file, the section that a test has defined through Java's API. */
  private static String serverSection() {
    String name = System.getProperty(SECTION_PROPERTY);
    var module = Configuration.getConfiguration().getAppConfigurationEntry(name)[0];
    String options = module.getOptions().entrySet().stream()
        .map(option -> option.getKey() + "=\"" + option.getValue() + "\"")
        .collect(Collectors.joining(" "));
    return name + " { " + module.getLoginModuleName() + " required " + options + "; };";
  }

  /** Tests configure an embedded server through system properties. */
  private static Map<String, String> serverProperties() {
    return System.getProperties().stringPropertyNames().stream()
        .filter(key -> key.matches(SERVER_PROPERTY))
        // AuthTest registers a plugin of its own, which only this JVM can load.
        .filter(key -> !System.getProperty(key).startsWith("org.apache.zookeeper.test."))
        // These are for clients. In zoo.cfg they would be members.
        .filter(key -> !key.startsWith("zookeeper.server."))
        // Some tests name a file that does not exist, to leave their client without a login.
        .filter(key -> !key.startsWith("java.") || Files.exists(Path.of(System.getProperty(key))))
        .collect(Collectors.toMap(key -> key, System::getProperty));
  }
}
