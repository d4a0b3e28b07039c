// Redisson's RReadWriteLock with its watchdog.
public class RedissonReadWriteWorker {
  public static void main(String[] variants) {
    var isReader = !System.getenv().getOrDefault("LOCK_SHARED", "").isEmpty();
    var locks = RedissonWorker.connect().getReadWriteLock(Protocol.KEY);
    var lock = isReader ? locks.readLock() : locks.writeLock();
    Protocol.serve(() -> {
      lock.lock();
      Protocol.work(isReader ? "shared" : "");
      lock.unlock();
    });
  }
}
