// Takes and releases Curator's InterProcessMutex.
// With the argument `listening`, it stops the work when the connection is lost.
// Change the calls and their options to those of your own code.
import java.util.List;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

public class CuratorWorker {
  static InterProcessMutex mutex(String[] variants) {
    var client = CuratorFrameworkFactory.newClient(
        System.getenv("ZOOKEEPER_CONNECT"), Protocol.LEASE, Protocol.LEASE, new ExponentialBackoffRetry(1000, 3));
    if (List.of(variants).contains("listening")) {
      client.getConnectionStateListenable().addListener((source, state) -> {
        if (!state.isConnected()) Protocol.lost(state);
      });
    }
    client.start();
    return new InterProcessMutex(client, "/" + Protocol.KEY);
  }

  public static void main(String[] variants) {
    var mutex = mutex(variants);
    // To test your own function, call it here in place of the library.
    Protocol.serve(mutex::acquire, mutex::release);
  }
}
