// A web service that counts orders. bench/failover-clients publishes the lines of each case.
import org.redisson.Redisson;
import org.redisson.config.Config;

public class RedissonFailover {
  public static void main(String[] args) throws Exception {
    String url = System.getenv("REDIS_URL");
    String name = System.getenv("REDIS_SENTINEL_NAME");
    String[] sentinels = OrderService.urlsIn("REDIS_SENTINELS").toArray(String[]::new);
    String[] nodes = OrderService.urlsIn("REDIS_URLS").toArray(String[]::new);
    var config = new Config();
    switch (args[0]) {
      case "address-defaults" -> {
        config.useSingleServer().setAddress(url);
      }
      case "address-settings" -> {
        config.useSingleServer()
          .setAddress(url)
          .setPingConnectionInterval(3000);
      }
      case "sentinel-defaults" -> {
        config.useSentinelServers().setMasterName(name).addSentinelAddress(sentinels);
      }
      case "sentinel-settings" -> {
        config.useSentinelServers()
          .setMasterName(name)
          .addSentinelAddress(sentinels)
          .setPingConnectionInterval(3000);
      }
      case "cluster-defaults" -> {
        config.useClusterServers().addNodeAddress(nodes);
      }
      case "cluster-settings" -> {
        config.useClusterServers()
          .addNodeAddress(nodes)
          .setScanInterval(1000)
          .setPingConnectionInterval(3000);
      }
      default -> throw new IllegalArgumentException(args[0]);
    }
    var orders = Redisson.create(config).getAtomicLong("orders");
    OrderService.serve(orders::incrementAndGet);
  }
}
