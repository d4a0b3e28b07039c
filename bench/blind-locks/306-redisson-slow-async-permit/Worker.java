// Redisson's expirable semaphore with one permit, which is taken through acquireAsync.
import org.redisson.Redisson;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

void main() throws InterruptedException {
  var key = System.getenv("LOCK_KEY");
  var lease = Long.parseLong(System.getenv("LOCK_TTL_MS"));
  var config = new Config().setCodec(StringCodec.INSTANCE);
  config.useSingleServer().setAddress(System.getenv("REDIS_URL"));
  var semaphore = Redisson.create(config).getPermitExpirableSemaphore(key);

  while (true) {
    tellTest("try " + key);
    String permit;
    try {
      semaphore.trySetPermits(1);
      permit = semaphore.acquireAsync(lease, TimeUnit.MILLISECONDS).toCompletableFuture().join();
    } catch (RuntimeException error) {
      System.err.println(error);
      IO.println("refused " + key);
      continue;
    }
    tellTest("enter " + key);
    try {
      semaphore.release(permit);
    } catch (RuntimeException error) {
      System.err.println(error);
    }
  }
}

void tellTest(String message) {
  IO.println(message);
  if (IO.readln() == null) System.exit(0);
}
