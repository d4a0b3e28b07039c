// A web service that counts orders. bench/failover-clients publishes the lines of each case.
import io.lettuce.core.*;
import io.lettuce.core.api.sync.RedisStringCommands;
import io.lettuce.core.cluster.*;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import io.lettuce.core.resource.*;
import io.netty.channel.Channel;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

public class LettuceFailover {
  static RedisStringCommands<String, String> connect(String variant) {
    String sentinels = System.getenv("REDIS_SENTINELS");
    var uri = RedisURI.create(sentinels == null
        ? System.getenv("REDIS_URL")
        : "redis-sentinel://" + sentinels + "#" + System.getenv("REDIS_SENTINEL_NAME"));
    var nodes = OrderService.urlsIn("REDIS_URLS").stream().map(RedisURI::create).toList();
    switch (variant) {
      case "address-defaults" -> {
        return RedisClient.create(uri).connect().sync();
      }
      case "address-settings" -> {
        var open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
        var resources = ClientResources.builder()
          .nettyCustomizer(new NettyCustomizer() {
            public void afterChannelInitialized(Channel channel) {
              open.add(channel);
            }
          }).build();
        uri.setTimeout(Duration.ofSeconds(3));
        var client = RedisClient.create(resources, uri);
        client.setOptions(client.getOptions().mutate()
          .timeoutOptions(TimeoutOptions.enabled())
          .disconnectedBehavior(
            ClientOptions.DisconnectedBehavior.REJECT_COMMANDS).build());
        var connection = client.connect();
        resources.eventExecutorGroup().scheduleAtFixedRate(
          () -> connection.async().del("myapp:failover-probe:unused")
            .whenComplete((reply, error) -> {
              if (error instanceof RedisReadOnlyException
                || error instanceof RedisCommandTimeoutException) {
                open.close();
              }
            }), 3, 3, TimeUnit.SECONDS);
        return connection.sync();
      }
      case "address-keepalives" -> {
        var client = RedisClient.create(uri); // not printed
        var socket = client.getOptions().getSocketOptions().mutate()
          .keepAlive(SocketOptions.KeepAliveOptions.builder().enable()
            .idle(Duration.ofSeconds(4))
            .interval(Duration.ofSeconds(2)).count(3).build())
          .tcpUserTimeout(SocketOptions.TcpUserTimeoutOptions.builder()
            .enable().tcpUserTimeout(Duration.ofSeconds(10)).build());
        client.setOptions(client.getOptions().mutate()
          .socketOptions(socket.build())
          .disconnectedBehavior(
            ClientOptions.DisconnectedBehavior.REJECT_COMMANDS).build());
        return client.connect().sync(); }
      case "sentinel-defaults" -> {
        return RedisClient.create(uri).connect().sync();
      }
      case "sentinel-settings" -> {
        uri.setTimeout(Duration.ofSeconds(5));
        uri.getSentinels().forEach(s -> s.setTimeout(uri.getTimeout()));
        var connection = MasterReplica.connect(
          RedisClient.create(), StringCodec.UTF8, uri);
        return connection.sync();
      }
      case "cluster-defaults" -> {
        return RedisClusterClient.create(nodes).connect().sync();
      }
      case "cluster-settings" -> {
        nodes.forEach(node -> node.setTimeout(Duration.ofSeconds(5)));
        var refresh = ClusterTopologyRefreshOptions.builder()
          .enablePeriodicRefresh(Duration.ofSeconds(5)).build();
        var client = RedisClusterClient.create(nodes);
        client.setOptions(ClusterClientOptions.builder()
          .topologyRefreshOptions(refresh).build());
        return client.connect().sync();
      }
      default -> throw new IllegalArgumentException(variant);
    }
  }

  public static void main(String[] args) throws Exception {
    var redis = connect(args[0]);
    OrderService.serve(() -> redis.incr("orders"));
  }
}
