// Redisson's expirable semaphore. Each caller makes sure that it exists, and then takes a permit.
import org.redisson.Redisson;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

void main() throws InterruptedException {
  var key = System.getenv("LOCK_KEY");
  var lease = Long.parseLong(System.getenv("LOCK_TTL_MS"));
  var config = new Config().setCodec(StringCodec.INSTANCE);
  config.useSingleServer().setAddress(System.getenv("REDIS_URL"));
  var semaphore = Redisson.create(config).getPermitExpirableSemaphore(key);
  var permits = Integer.parseInt(System.getenv("LOCK_PERMITS"));

  while (true) {
    tellTest("try " + key);
    String permit;
    try {
      semaphore.trySetPermits(permits);
      permit = semaphore.acquire(lease, TimeUnit.MILLISECONDS);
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
