// Takes and releases Redisson's RFencedLock, and tells the test its fencing token.
// Change the calls and their options to those of your own code.
public class RedissonFencedWorker {
  public static void main(String[] variants) {
    var lock = RedissonWorker.connect().getFencedLock(Protocol.KEY);
    // To test your own function, call it here in place of the library.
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
