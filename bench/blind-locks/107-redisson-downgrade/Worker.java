// Takes Redisson's write lock, downgrades it to a read lock, and works under that.
// Every instance begins with the write lock, so only one may be at work.
import org.redisson.Redisson;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

void main() {
  var key = System.getenv("LOCK_KEY");
  var config = new Config().setCodec(StringCodec.INSTANCE);
  config.setLockWatchdogTimeout(Long.parseLong(System.getenv("LOCK_TTL_MS")));
  config.useSingleServer().setAddress(System.getenv("REDIS_URL"));
  var lock = Redisson.create(config).getReadWriteLock(key);

  try {
    while (true) {
      tellTest("try " + key);
      lock.writeLock().lock();
      lock.readLock().lock();
      lock.writeLock().unlock();
      tellTest("enter " + key);
      try {
        lock.readLock().unlock();
      } catch (IllegalMonitorStateException expired) {
        System.err.println(expired);
      }
    }
  } catch (RuntimeException error) {
    // It is unknown which half is held now, so end, and let the lease run out.
    error.printStackTrace();
    System.exit(1);
  }
}

void tellTest(String message) {
  IO.println(message);
  if (IO.readln() == null) System.exit(0);
}
