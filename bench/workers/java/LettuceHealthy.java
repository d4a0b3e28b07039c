// A project that has pasted our lines for Lettuce, for the checks on a healthy server.
import io.lettuce.core.*;
import io.lettuce.core.cluster.*;
import io.lettuce.core.cluster.api.sync.RedisClusterCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import io.lettuce.core.pubsub.*;
import io.lettuce.core.resource.*;
import io.netty.channel.Channel;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.*;
import java.util.function.Supplier;

public class LettuceHealthy {
  record Connections(
    RedisClusterCommands<String, String> redis,
    Supplier<StatefulRedisPubSubConnection<String, String>> subscriber) {}

  static Connections connect(String variant) {
    String sentinels = System.getenv("REDIS_SENTINELS");
    var uri = RedisURI.create(sentinels == null
        ? System.getenv("REDIS_URL")
        : "redis-sentinel://" + sentinels + "#" + System.getenv("REDIS_SENTINEL_NAME"));
    var nodes = OrderService.urlsIn("REDIS_URLS").stream().map(RedisURI::create).toList();
    switch (variant) {
      case "address-defaults" -> {
        var client = RedisClient.create(uri);
        return new Connections(client.connect().sync(), client::connectPubSub);
      }
      case "address-settings" -> {
        // paste
        return new Connections(connection.sync(), client::connectPubSub);
      }
      case "address-keepalives" -> {
        var client = RedisClient.create(uri);
        // paste
        return new Connections(client.connect().sync(), client::connectPubSub); }
      case "sentinel-defaults" -> {
        var client = RedisClient.create(uri);
        return new Connections(client.connect().sync(), client::connectPubSub);
      }
      case "sentinel-settings" -> {
        // paste
        return new Connections(connection.sync(), RedisClient.create(uri)::connectPubSub);
      }
      case "cluster-defaults" -> {
        var client = RedisClusterClient.create(nodes);
        return new Connections(client.connect().sync(), client::connectPubSub);
      }
      case "cluster-settings" -> {
        // paste
        return new Connections(client.connect().sync(), client::connectPubSub);
      }
      default -> throw new IllegalArgumentException(variant);
    }
  }

  public static void main(String[] args) throws Exception {
    var connections = connect(args[0]);
    HealthyService.serve(Map.of(
      "orders", () -> connections.redis().incr("orders"),
      "block", () -> connections.redis().blpop(0, "inbox"),
      "listen", () -> {
        var news = new CompletableFuture<String>();
        var subscriber = connections.subscriber().get();
        subscriber.addListener(new RedisPubSubAdapter<String, String>() {
          public void message(String channel, String message) {
            news.complete(message);
          }
        });
        subscriber.sync().subscribe("events");
        return news.get();
      }));
  }
}
