// The wallet of starters/wallet under Redisson's RLock, whose watchdog renews the lease.
// DEFENCE is `lock` or `version`.
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import org.redisson.api.RedissonClient;

public class RedissonWallet {
  static final Pattern ROUTE = Pattern.compile("/wallets/(\\d+)/withdraw\\?cents=(\\d+)");
  static final boolean CHECKS_VERSION = "version".equals(System.getenv("DEFENCE"));
  static final String UPDATE = CHECKS_VERSION
      ? "UPDATE wallets SET balance = ?, version = version + 1 WHERE id = ? AND version = ?"
      : "UPDATE wallets SET balance = ? WHERE id = ?";

  /** Returns the HTTP status. */
  static int withdraw(int id, int cents) throws SQLException {
    try (var db = DriverManager.getConnection(System.getenv("JDBC_DATABASE_URL"));
        var read = db.prepareStatement("SELECT balance, version FROM wallets WHERE id = ?");
        var write = db.prepareStatement(UPDATE)) {
      read.setInt(1, id);
      var wallet = read.executeQuery();
      if (!wallet.next() || wallet.getInt("balance") < cents) return 402;
      write.setInt(1, wallet.getInt("balance") - cents);
      write.setInt(2, id);
      if (CHECKS_VERSION) write.setInt(3, wallet.getInt("version"));
      return write.executeUpdate() == 1 ? 200 : 409;
    }
  }

  static int handle(RedissonClient redisson, String url) throws SQLException {
    var route = ROUTE.matcher(url);
    if (!route.matches()) return 404;
    var id = Integer.parseInt(route.group(1));
    var lock = redisson.getLock("wallet:" + id);
    lock.lock();
    try {
      return withdraw(id, Integer.parseInt(route.group(2)));
    } finally {
      lock.unlock();
    }
  }

  public static void main(String[] args) throws IOException {
    var redisson = RedissonWorker.connect();
    var port = Integer.parseInt(System.getenv("PORT"));
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", exchange -> {
      var status = 500;
      try {
        status = handle(redisson, exchange.getRequestURI().toString());
      } catch (SQLException | RuntimeException error) {
        error.printStackTrace();
      }
      exchange.sendResponseHeaders(status, -1);
      exchange.close();
    });
    server.start();
  }
}
