// Spring Integration's RedisLockRegistry with a scheduler for renewals. Old versions lack it, so it has a file of its own.
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

public class SpringRenewingWorker {
  public static void main(String[] variants) {
    var scheduler = new ThreadPoolTaskScheduler();
    scheduler.initialize();
    var registry = SpringWorker.registry();
    registry.setRenewalTaskScheduler(scheduler);
    var lock = registry.obtain(Protocol.KEY);
    Protocol.serve(lock::lock, lock::unlock);
  }
}
