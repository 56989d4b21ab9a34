import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;

/** An ordinary application of Curator, which logs in through its JAAS file. Usage: CuratorTenant host:port/root */
public final class CuratorTenant {
    private static final int TIMEOUT_S = 30;

    public static void main(String[] args) throws Exception {
        try (CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(args[0]).namespace("app").retryPolicy(new RetryNTimes(20, 200)).build()) {
            client.start();
            check(new InterProcessMutex(client, "/locks/one").acquire(TIMEOUT_S, TimeUnit.SECONDS), "the lock");
            try (LeaderLatch latch = new LeaderLatch(client, "/leader"); CuratorCache cache = CuratorCache.build(client, "/data")) {
                latch.start();
                check(latch.await(TIMEOUT_S, TimeUnit.SECONDS), "the leadership");
                BlockingQueue<String> created = new LinkedBlockingQueue<>();
                cache.listenable().addListener(CuratorCacheListener.builder().forCreates(znode -> created.add(znode.getPath())).build());
                cache.start();
                client.create().forPath("/data");
                check("/data".equals(created.poll(TIMEOUT_S, TimeUnit.SECONDS)), "the first event");
                client.getZookeeperClient().getZooKeeper().getTestable().closeSocket();
                client.create().idempotent().forPath("/data/later");
                check("/data/later".equals(created.poll(TIMEOUT_S, TimeUnit.SECONDS)), "the event after a reconnect");
            }
            check(client.getConfig().forEnsemble().length > 0, "the configuration");
            System.out.println("done");
        }
    }

    private static void check(boolean isTrue, String what) {
        if (!isTrue) throw new AssertionError("did not get " + what);
    }
}
