// Curator's InterProcessMutex. `listening` adds the ConnectionStateListener that its documentation recommends.
// `threads` shares the mutex between two threads that may be interrupted.
import java.util.List;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

public class CuratorWorker {
  public static void main(String[] variants) {
    var client = CuratorFrameworkFactory.newClient(
        System.getenv("ZOOKEEPER_CONNECT"), Protocol.LEASE, Protocol.LEASE, new ExponentialBackoffRetry(1000, 3));
    if (List.of(variants).contains("listening")) {
      client.getConnectionStateListenable().addListener((source, state) -> {
        if (!state.isConnected()) Protocol.lost(state);
      });
    }
    client.start();
    var mutex = new InterProcessMutex(client, "/" + Protocol.KEY);
    if (List.of(variants).contains("threads")) Asker.serve(mutex::acquire, mutex::release);
    else Protocol.serve(mutex::acquire, mutex::release);
  }
}
