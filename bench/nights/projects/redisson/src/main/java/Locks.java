import org.redisson.api.RedissonClient;

class Locks {
  static void withLock(RedissonClient client, String name, Runnable work) {
    var lock = client.getLock(name);
    lock.lock();
    try {
      work.run();
    } finally {
      lock.unlock();
    }
  }
}
