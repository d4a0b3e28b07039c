// ShedLock's provider for Spring Data Redis, around a task.
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

void main() {
  var key = System.getenv("LOCK_KEY");
  var lease = Long.parseLong(System.getenv("LOCK_TTL_MS"));
  var server = URI.create(System.getenv("REDIS_URL"));
  var connections = new JedisConnectionFactory(new RedisStandaloneConfiguration(server.getHost(), server.getPort()));
  connections.afterPropertiesSet();
  var provider = new RedisLockProvider(connections);

  while (true) {
    tellTest("try " + key);
    Optional<SimpleLock> lock = Optional.empty();
    try {
      lock = provider.lock(new LockConfiguration(key, Instant.now().plusMillis(lease)));
    } catch (RuntimeException error) {
      System.err.println(error);
    }
    if (lock.isEmpty()) {
      IO.println("refused " + key);
      continue;
    }
    tellTest("enter " + key);
    try {
      lock.get().unlock();
    } catch (RuntimeException error) {
      System.err.println(error);
    }
  }
}

void tellTest(String message) {
  IO.println(message);
  if (IO.readln() == null) System.exit(0);
}
