// Redisson's read-write lock. A reader asks in turn for the whole lease and for a fifth of it.
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

void main() throws InterruptedException {
  var key = System.getenv("LOCK_KEY");
  var fullLease = Long.parseLong(System.getenv("LOCK_TTL_MS"));
  var reader = !System.getenv().getOrDefault("LOCK_SHARED", "").isEmpty();
  var config = new Config().setCodec(StringCodec.INSTANCE);
  config.useSingleServer().setAddress(System.getenv("REDIS_URL"));
  var readWrite = Redisson.create(config).getReadWriteLock(key);
  var lock = reader ? readWrite.readLock() : readWrite.writeLock();

  // Neighbouring instances begin with different leases.
  for (var turn = System.getenv("CONTENDER").hashCode(); ; turn++) {
    var lease = reader && turn % 2 != 0 ? fullLease / 5 : fullLease;
    tellTest("try " + key);
    long asked;
    try {
      for (asked = System.nanoTime(); !lock.tryLock(0, lease, TimeUnit.MILLISECONDS); asked = System.nanoTime()) {
        Thread.sleep(50);
      }
    } catch (RuntimeException error) {
      System.err.println(error);
      IO.println("refused " + key);
      continue;
    }
    var validity = Math.max(0, lease - (System.nanoTime() - asked) / 1_000_000);
    tellTest("enter " + key + (reader ? " shared" : "") + " validity=" + validity);
    try {
      lock.unlock();
    } catch (RuntimeException error) {
      System.err.println(error);
    }
  }
}

void tellTest(String message) {
  IO.println(message);
  if (IO.readln() == null) System.exit(0);
}
