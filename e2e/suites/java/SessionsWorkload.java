import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.ConnectionLossException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * Like python/sessions_workload.py, for clients that log in as the JAAS section Client says. Usage: SessionsWorkload HOSTS PATH CLIENTS.
 * Each znode admits only the user who created it. Prints `started`, and after the input has ended one line of JSON with the failures.
 */
public class SessionsWorkload {
  private static volatile boolean isStopping;

  public static void main(String[] args) throws Exception {
    List<String> failures = new CopyOnWriteArrayList<>();
    List<Thread> threads = new ArrayList<>();
    for (int number = 0; number < Integer.parseInt(args[2]); number++) {
      ZooKeeper client = new ZooKeeper(args[0], 30_000, event -> {});
      String znode = client.create(args[1] + "-" + number, new byte[0], ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL);
      Thread thread = new Thread(() -> {
        try (client) {
          countUp(client, znode);
        } catch (Exception error) {
          failures.add('"' + error.toString().replaceAll("[^\\w /.:$-]", " ") + '"');
        }
      });
      thread.start();
      threads.add(thread);
    }
    System.out.println("started");
    System.in.readAllBytes();
    isStopping = true;
    for (Thread thread : threads) thread.join();
    System.out.println("{\"failures\":" + failures + "}");
  }

  private static void countUp(ZooKeeper client, String znode) throws Exception {
    int version = 0;
    boolean isUnknown = false;
    while (true) {
      boolean isLast = isStopping;
      try {
        if (isUnknown) {
          client.sync(znode, (code, path, context) -> {}, null);
          int found = client.exists(znode, false).getVersion();
          if (found != version && found != version + 1) throw new IllegalStateException(found + " instead of " + version);
          version = found;
          isUnknown = false;
        }
        version = client.setData(znode, Integer.toString(version + 1).getBytes(StandardCharsets.UTF_8), version).getVersion();
        if (isLast) return;
      } catch (ConnectionLossException lost) {
        isUnknown = true;
      }
      Thread.sleep(500);
    }
  }
}
