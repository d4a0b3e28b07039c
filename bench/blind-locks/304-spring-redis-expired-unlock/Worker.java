// Spring's RedisLockRegistry, with an expiry.
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;

void main() {
  var key = System.getenv("LOCK_KEY");
  var url = URI.create(System.getenv("REDIS_URL"));
  var connections = new JedisConnectionFactory(new RedisStandaloneConfiguration(url.getHost(), url.getPort()));
  connections.afterPropertiesSet();
  var registry = new RedisLockRegistry(connections, "locks", Long.parseLong(System.getenv("LOCK_TTL_MS")));

  while (true) {
    tellTest("try " + key);
    var lock = registry.obtain(key);
    try {
      lock.lock();
    } catch (RuntimeException error) {
      System.err.println(error);
      IO.println("refused " + key);
      continue;
    }
    tellTest("enter " + key);
    try {
      lock.unlock();
    } catch (RuntimeException error) {
      System.err.println(error);
    }
  }
}

void tellTest(String message) {
  IO.println(message);
  if (IO.readln() == null) System.exit(0);
}
