// Redisson's RFencedLock, which hands out a fencing token. Old versions lack it, so it has a file of its own.
public class RedissonFencedWorker {
  public static void main(String[] variants) {
    var lock = RedissonWorker.connect().getFencedLock(Protocol.KEY);
    Protocol.serve(() -> {
      var token = lock.lockAndGetToken();
      try {
        Protocol.work("fencing=" + token);
      } finally {
        lock.unlock();
      }
    });
  }
}
