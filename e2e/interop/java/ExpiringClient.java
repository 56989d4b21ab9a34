import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/**
 * A client that waits for the end of its session. Usage: ExpiringClient host:port path
 *
 * It creates an ephemeral znode, prints `created`, and exits with `expired` when it learns that its session has expired.
 */
public final class ExpiringClient {
    public static void main(String[] args) throws Exception {
        CountDownLatch expired = new CountDownLatch(1);
        // The client declares the session expired by itself after this time. The test ends long before.
        int timeoutMs = 600_000;
        try (ZooKeeper client = new ZooKeeper(args[0], timeoutMs, event -> {
            if (event.getState() == KeeperState.Expired) expired.countDown();
        })) {
            client.create(args[1], new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            System.out.println("created");
            expired.await();
            System.out.println("expired");
        }
    }
}
