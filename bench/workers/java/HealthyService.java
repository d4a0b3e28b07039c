// Serves the operations of a program for the checks on a healthy server.
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

class HealthyService {
  /** All requests of a burst connect at once. */
  static final int BACKLOG = 256;

  /** `POST /NAME` runs the operation NAME, and gets its result. An unknown name gets 404. */
  static void serve(Map<String, Callable<?>> operations) throws IOException {
    int port = Integer.parseInt(System.getenv("PORT"));
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), BACKLOG);
    server.setExecutor(Executors.newCachedThreadPool());
    operations.forEach((name, operation) -> server.createContext("/" + name, exchange -> {
      int status = 200;
      String body;
      try {
        body = operation.call() instanceof String text ? text : "";
      } catch (Exception error) {
        status = 500;
        body = error.toString();
      }
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(body.getBytes());
      exchange.close();
    }));
    server.start();
  }
}
