// A project that has pasted our lines for Connector/J, for the checks on a healthy server.
import com.zaxxer.hikari.*;
import java.sql.SQLException;
import java.util.Map;

public class HikariMysqlHealthy {
  static int numberOf(HikariDataSource pool, String query) throws SQLException {
    try (var connection = pool.getConnection(); var statement = connection.createStatement()) {
      var rows = statement.executeQuery(query);
      rows.next();
      return rows.getInt(1);
    }
  }

  public static void main(String[] args) throws Exception {
    var config = new HikariConfig();
    config.setJdbcUrl(System.getenv("JDBC_DATABASE_URL"));
    config.addDataSourceProperty("sessionVariables", "lock_wait_timeout=777");
    switch (args[0]) {
      case "address-defaults" -> {}
      case "address-read-only" -> {
        // paste
      }
      case "address-timeout" -> {
        // paste
      }
      default -> throw new IllegalArgumentException(args[0]);
    }
    var pool = new HikariDataSource(config);
    HealthyService.serve(Map.of(
      "orders", () -> MysqlOrders.store(pool),
      "block", () -> numberOf(pool, "SELECT GET_LOCK('news', 60)"),
      "options", () -> numberOf(pool, "SELECT @@lock_wait_timeout") == 777 ? "" : "sessionVariables"));
  }
}
