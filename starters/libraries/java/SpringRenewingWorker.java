// Takes and releases a lock of Spring Integration's RedisLockRegistry, which a scheduler renews.
// Change the calls and their options to those of your own code.
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

public class SpringRenewingWorker {
  public static void main(String[] variants) {
    var scheduler = new ThreadPoolTaskScheduler();
    scheduler.initialize();
    var registry = SpringWorker.registry();
    registry.setRenewalTaskScheduler(scheduler);
    var lock = registry.obtain(Protocol.KEY);
    // To test your own function, call it here in place of the library.
    Protocol.serve(lock::lock, lock::unlock);
  }
}
