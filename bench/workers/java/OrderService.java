// What the programs of bench/failover-clients share.
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

class OrderService {
  static List<String> urlsIn(String variable) {
    String addresses = System.getenv(variable);
    if (addresses == null) return List.of();
    return Stream.of(addresses.replace("redis://", "").split(",")).map("redis://"::concat).toList();
  }

  /** Answers each request with 201 once `write` has succeeded, and with 500 if it fails. */
  static void serve(Callable<?> write) throws IOException {
    int port = Integer.parseInt(System.getenv("PORT"));
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/orders", exchange -> {
      int status = 201;
      try {
        write.call();
      } catch (Exception error) {
        System.err.println(error);
        status = 500;
      }
      exchange.sendResponseHeaders(status, -1);
      exchange.close();
    });
    server.start();
  }
}
