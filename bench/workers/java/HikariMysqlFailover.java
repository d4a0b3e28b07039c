// A web service that stores orders. bench/failover-clients publishes the lines of each case.
import com.zaxxer.hikari.*;
import java.sql.SQLException;
import java.util.concurrent.Executors;

public class HikariMysqlFailover {
  public static void main(String[] args) throws Exception {
    var config = new HikariConfig();
    config.setJdbcUrl(System.getenv("JDBC_DATABASE_URL"));
    // One thread on a large pool is the hard case, since it must try each old connection in turn.
    config.setMaximumPoolSize(30);
    var thread = Executors.newSingleThreadExecutor();
    switch (args[0]) {
      case "address-defaults" -> {}
      case "address-read-only" -> {
        config.setExceptionOverride(new SQLExceptionOverride() {
          public Override adjudicate(SQLException error) {
            int code = error.getErrorCode();
            return code == 1290 || code == 1836
              ? Override.MUST_EVICT : Override.CONTINUE_EVICT;
          }
        });
      }
      case "address-timeout" -> {
        config.addDataSourceProperty("connectTimeout", "3000");
        config.addDataSourceProperty("socketTimeout", "3000");
        config.setValidationTimeout(500);
        if (config.getConnectionTestQuery() == null) {
          config.setConnectionTestQuery("SELECT 1");
        }
      }
      default -> throw new IllegalArgumentException(args[0]);
    }
    var pool = new HikariDataSource(config);
    OrderService.serve(() -> thread.submit(() -> MysqlOrders.store(pool)).get());
  }
}
