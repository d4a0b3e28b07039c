// Redisson's RLock, which two threads share that may be interrupted.
public class RedissonThreadsWorker {
  public static void main(String[] variants) {
    var lock = RedissonWorker.connect().getLock(Protocol.KEY);
    Asker.serve(lock::lock, lock::unlock);
  }
}
