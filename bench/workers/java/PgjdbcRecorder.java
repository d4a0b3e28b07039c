// Stores a reading each second on one connection, which it checks before each use.
import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.UUID;

public class PgjdbcRecorder {
  static Connection connection;

  static void execute(String sql) throws SQLException {
    if (connection == null || !connection.isValid(10)) {
      if (connection != null) connection.close();
      connection = DriverManager.getConnection(System.getenv("JDBC_DATABASE_URL"));
    }
    try (var statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  public static void main(String[] args) throws Exception {
    // The lock keeps two instances from creating the table at once.
    execute("SELECT pg_advisory_xact_lock(1); CREATE TABLE IF NOT EXISTS readings (id serial PRIMARY KEY)");
    while (true) {
      try {
        execute("INSERT INTO readings DEFAULT VALUES");
        URI.create(System.getenv("WORK_URL") + "/" + UUID.randomUUID()).toURL().openStream().close();
      } catch (Exception error) {
        System.err.println(error);
      }
      Thread.sleep(1000);
    }
  }
}
