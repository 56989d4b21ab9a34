import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;

/**
 * A client that keeps one session. Usage: ReconnectingClient host:port
 *
 * It prints `session ID` when it is connected. For each line of its input, it drops the connection, and prints that again once it has a new one.
 */
public final class ReconnectingClient {
    private static final int TIMEOUT_S = 20;

    public static void main(String[] args) throws Exception {
        BlockingQueue<KeeperState> states = new LinkedBlockingQueue<>();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        try (ZooKeeper client = new ZooKeeper(args[0], 30_000, event -> states.add(event.getState()))) {
            while (true) {
                awaitConnection(states);
                client.exists("/", false);
                System.out.println("session " + client.getSessionId());
                if (input.readLine() == null) return;
                states.clear();
                client.getTestable().closeSocket();
            }
        }
    }

    private static void awaitConnection(BlockingQueue<KeeperState> states) throws InterruptedException {
        KeeperState state;
        do {
            state = states.poll(TIMEOUT_S, TimeUnit.SECONDS);
            if (state == null) throw new AssertionError("no connection within " + TIMEOUT_S + " seconds");
            if (state == KeeperState.Expired) throw new AssertionError("the session has expired");
        } while (state != KeeperState.SyncConnected);
    }
}
