// A web service that stores orders in MySQL. `evict` drops a connection after a read-only error.
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.SQLExceptionOverride;
import java.sql.SQLException;
import java.util.List;

public class HikariMysqlService {
  public static class EvictReadOnly implements SQLExceptionOverride {
    public Override adjudicate(SQLException error) {
      // By name, since this file is also compiled with a release that lacks MUST_EVICT.
      return Override.valueOf(error.getErrorCode() == 1290 ? "MUST_EVICT" : "CONTINUE_EVICT");
    }
  }

  static int update(HikariDataSource pool, String sql) throws SQLException {
    try (var connection = pool.getConnection(); var statement = connection.createStatement()) {
      return statement.executeUpdate(sql);
    }
  }

  public static void main(String[] args) throws Exception {
    var pool = new HikariDataSource();
    pool.setJdbcUrl(System.getenv("JDBC_DATABASE_URL"));
    if (List.of(args).contains("evict")) {
      pool.setExceptionOverrideClassName(EvictReadOnly.class.getName());
    }
    update(pool, "CREATE TABLE IF NOT EXISTS orders (id SERIAL PRIMARY KEY, item TEXT)");
    OrderService.serve(() -> update(pool, "INSERT INTO orders (item) VALUES ('tea')"));
  }
}
