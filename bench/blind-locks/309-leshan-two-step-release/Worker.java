// The lock of Leshan's Redis store. Its lease is fixed at 500 ms.
import org.eclipse.leshan.server.redis.RedisLock;
import redis.clients.jedis.JedisPool;

@SuppressWarnings("deprecation")
void main() {
  var key = System.getenv("LOCK_KEY");
  var pool = new JedisPool(URI.create(System.getenv("REDIS_URL")));

  while (true) {
    tellTest("try " + key);
    var entered = false;
    try (var jedis = pool.getResource()) {
      var token = RedisLock.acquire(jedis, key.getBytes());
      entered = true;
      tellTest("enter " + key);
      RedisLock.release(jedis, key.getBytes(), token);
    } catch (RuntimeException error) {
      System.err.println(error);
      if (!entered) IO.println("refused " + key);
    }
  }
}

void tellTest(String message) {
  IO.println(message);
  if (IO.readln() == null) System.exit(0);
}
