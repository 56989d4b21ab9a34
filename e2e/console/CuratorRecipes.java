import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.retry.RetryForever;

/** Takes part in one of each of Curator's recipes, until its input ends. The argument is the connect string. */
public class CuratorRecipes {
  public static void main(String[] args) throws Exception {
    CuratorFramework client = CuratorFrameworkFactory.newClient(args[0], new RetryForever(200));
    client.start();
    LeaderLatch first = new LeaderLatch(client, "/billing/coordinator", "billing-0");
    first.start();
    first.await();
    new LeaderLatch(client, "/billing/coordinator", "billing-1").start();
    new InterProcessMutex(client, "/billing/mutex").acquire();
    new InterProcessSemaphoreV2(client, "/billing/exports", 2).acquire(2);
    for (String reader : new String[] {"report-a", "report-b"}) ledger(client, reader).readLock().acquire();
    Thread writer = new Thread(() -> {
      try {
        ledger(client, "month-end").writeLock().acquire();
      } catch (Exception error) {
        throw new IllegalStateException(error);
      }
    });
    writer.setDaemon(true);
    writer.start();
    System.out.println("ready");
    System.in.read();
    client.close();
  }

  private static InterProcessReadWriteLock ledger(CuratorFramework client, String name) {
    return new InterProcessReadWriteLock(client, "/billing/ledger", name.getBytes());
  }
}
