import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.RetryNTimes;

/**
 * Holds a LeaderLatch through each of the given servers. For each line of its input, it writes through all of them,
 * and then prints those whose latch has ever lost the leadership. Usage: LatchHolder host:port...
 */
public final class LatchHolder {
    public static void main(String[] servers) throws Exception {
        List<CuratorFramework> clients = new CopyOnWriteArrayList<>();
        List<String> lost = new CopyOnWriteArrayList<>();
        for (String server : servers) {
            CuratorFramework client = CuratorFrameworkFactory.newClient(server, new RetryNTimes(20, 200));
            client.start();
            LeaderLatch latch = new LeaderLatch(client, "/latch-" + clients.size());
            latch.addListener(new LeaderLatchListener() {
                @Override
                public void isLeader() {}

                @Override
                public void notLeader() {
                    lost.add(server);
                }
            });
            latch.start();
            latch.await();
            clients.add(client);
        }
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        while (input.readLine() != null) {
            for (CuratorFramework client : clients) client.setData().forPath("/latch-0");
            System.out.println("lost: " + lost);
        }
        System.exit(0);
    }
}
