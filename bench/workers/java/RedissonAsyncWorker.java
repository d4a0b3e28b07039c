// Redisson's RLock, acquired with lockAsync().
public class RedissonAsyncWorker {
  public static void main(String[] variants) {
    var lock = RedissonWorker.connect().getLock(Protocol.KEY);
    Protocol.serve(() -> lock.lockAsync().get(), lock::unlock);
  }
}
