// Redisson's RLock with its watchdog, on one Redis or under Sentinel. `async` acquires with lockAsync().
// `threads` shares the lock between two threads that may be interrupted.
import java.util.List;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

public class RedissonWorker {
  static RedissonClient connect() {
    var config = new Config();
    config.setLockWatchdogTimeout(Protocol.LEASE);
    config.setCodec(StringCodec.INSTANCE); // the default codec of old versions fails on Java 17
    var sentinels = System.getenv("REDIS_SENTINELS");
    if (sentinels == null) {
      config.useSingleServer().setAddress(System.getenv("REDIS_URL"));
    } else {
      var urls = ("redis://" + sentinels.replace(",", ",redis://")).split(",");
      config.useSentinelServers().setMasterName(System.getenv("REDIS_SENTINEL_NAME")).addSentinelAddress(urls);
    }
    return Redisson.create(config);
  }

  public static void main(String[] variants) {
    var lock = connect().getLock(Protocol.KEY);
    Protocol.Call acquire = List.of(variants).contains("async") ? () -> lock.lockAsync().get() : lock::lock;
    if (List.of(variants).contains("threads")) Asker.serve(acquire, lock::unlock);
    else Protocol.serve(acquire, lock::unlock);
  }
}
