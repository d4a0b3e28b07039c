// A project that has pasted our lines for Redisson, for the checks on a healthy server.
import io.netty.channel.Channel;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.*;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.DefaultNettyHook;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

public class RedissonHealthy {
  static RedissonClient connect(String variant) {
    // Redisson takes the login and the database from options of its own.
    var uri = URI.create(System.getenv("REDIS_URL"));
    String url = "redis://" + uri.getHost() + ":" + uri.getPort();
    String[] login = uri.getUserInfo().split(":");
    var config = new Config().setCodec(StringCodec.INSTANCE);
    config.useSingleServer().setAddress(url).setUsername(login[0]).setPassword(login[1])
      .setDatabase(Integer.parseInt(uri.getPath().substring(1)));
    switch (variant) {
      case "address-defaults" -> {
        return Redisson.create(config);
      }
      case "address-settings" -> {
        // paste
        return redisson;
      }
      default -> throw new IllegalArgumentException(variant);
    }
  }

  public static void main(String[] args) throws Exception {
    var client = connect(args[0]);
    HealthyService.serve(Map.of(
      "orders", client.getAtomicLong("orders")::incrementAndGet,
      "block", client.getBlockingQueue("inbox")::take,
      "listen", () -> {
        var news = new CompletableFuture<String>();
        client.getTopic("events").addListener(String.class, (channel, message) -> news.complete(message));
        return news.get();
      },
      "options", () -> client.getConfig().getCodec() instanceof StringCodec ? "" : "codec"));
  }
}
