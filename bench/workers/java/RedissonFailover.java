// A web service that counts orders. bench/failover-clients publishes the lines of each case.
import io.netty.channel.Channel;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.util.concurrent.*;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.DefaultNettyHook;
import org.redisson.config.Config;

public class RedissonFailover {
  static RedissonClient connect(String variant) {
    String url = System.getenv("REDIS_URL");
    String name = System.getenv("REDIS_SENTINEL_NAME");
    String[] sentinels = OrderService.urlsIn("REDIS_SENTINELS").toArray(String[]::new);
    String[] nodes = OrderService.urlsIn("REDIS_URLS").toArray(String[]::new);
    var config = new Config();
    switch (variant) {
      case "address-defaults" -> {
        config.useSingleServer().setAddress(url);
      }
      case "address-settings" -> {
        config.useSingleServer().setAddress(url)
          .setPingConnectionInterval(3000);
        var open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
        config.setNettyHook(new DefaultNettyHook() {
          public void afterChannelInitialization(Channel channel) {
            open.add(channel);
          }
        });
        var redisson = Redisson.create(config);
        var probe = redisson.getBucket("myapp:failover-probe:unused");
        GlobalEventExecutor.INSTANCE.scheduleAtFixedRate(
          () -> probe.deleteAsync().whenComplete((reply, error) -> {
            if (String.valueOf(error).contains("READONLY")) open.close();
          }), 3, 3, TimeUnit.SECONDS);
        return redisson;
      }
      case "sentinel-defaults" -> {
        config.useSentinelServers().setMasterName(name).addSentinelAddress(sentinels);
      }
      case "cluster-defaults" -> {
        config.useClusterServers().addNodeAddress(nodes);
      }
      default -> throw new IllegalArgumentException(variant);
    }
    return Redisson.create(config);
  }

  public static void main(String[] args) throws Exception {
    var orders = connect(args[0]).getAtomicLong("orders");
    OrderService.serve(orders::incrementAndGet);
  }
}
