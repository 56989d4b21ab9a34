import java.util.Scanner;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryUntilElapsed;

/** For each line of its input, creates that znode, and prints its session and the connect string that Curator uses by then. */
public class CuratorWriter {
    public static void main(String[] args) throws Exception {
        try (CuratorFramework client = CuratorFrameworkFactory.newClient(args[0], new RetryUntilElapsed(60_000, 200))) {
            client.start();
            for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
                String path = client.create().idempotent().forPath(input.nextLine());
                var connection = client.getZookeeperClient();
                System.out.println(path + " " + connection.getZooKeeper().getSessionId() + " " + connection.getCurrentConnectionString());
            }
        }
    }
}
