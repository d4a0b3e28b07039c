// Takes and releases Redisson's RLock, which its watchdog renews, on one Redis or under Sentinel.
// Change the calls and their options to those of your own code.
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
    // To test your own function, call it here in place of the library.
    Protocol.serve(lock::lock, lock::unlock);
  }
}
