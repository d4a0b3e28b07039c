// Takes and releases a lock of Spring Integration's RedisLockRegistry.
// Change the calls and their options to those of your own code.
import java.net.URI;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;

public class SpringWorker {
  static RedisLockRegistry registry() {
    var url = URI.create(System.getenv("REDIS_URL"));
    var connections = new LettuceConnectionFactory(new RedisStandaloneConfiguration(url.getHost(), url.getPort()));
    connections.afterPropertiesSet();
    return new RedisLockRegistry(connections, "locks", Protocol.LEASE);
  }

  public static void main(String[] variants) {
    var lock = registry().obtain(Protocol.KEY);
    // To test your own function, call it here in place of the library.
    Protocol.serve(lock::lock, lock::unlock);
  }
}
