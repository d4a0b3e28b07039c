// Curator's InterProcessSemaphoreV2. Two threads share it, and may be interrupted.
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.locks.Lease;
import org.apache.curator.retry.ExponentialBackoffRetry;

public class CuratorSemaphoreWorker {
  public static void main(String[] variants) throws InterruptedException {
    var client = CuratorFrameworkFactory.newClient(
        System.getenv("ZOOKEEPER_CONNECT"), Protocol.LEASE, Protocol.LEASE, new ExponentialBackoffRetry(1000, 3));
    client.start();
    client.blockUntilConnected();
    var permits = Integer.parseInt(System.getenv("LOCK_PERMITS"));
    var semaphore = new InterProcessSemaphoreV2(client, "/" + Protocol.KEY, permits);
    var lease = new ThreadLocal<Lease>();
    Asker.serve(() -> lease.set(semaphore.acquire()), () -> lease.get().close());
  }
}
