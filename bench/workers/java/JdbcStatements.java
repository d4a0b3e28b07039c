// Uses each part of PostgreSQL's protocol through JDBC, for bench/postgres-drivers.ts.
import java.sql.DriverManager;
import java.sql.SQLException;

public class JdbcStatements {
  public static void main(String[] variants) throws SQLException {
    try (var db = DriverManager.getConnection(System.getenv("JDBC_DATABASE_URL"))) {
      var statement = db.createStatement();
      statement.execute("listen news; notify news, 'secret'");
      var insert = db.prepareStatement("insert into items values (?, ?)");
      insert.setString(2, "secret".repeat(50_000));
      for (int id = 0; id < 8; id++) {
        insert.setInt(1, id);
        insert.execute();
      }
      db.setAutoCommit(false);
      for (int id : new int[] {10, 1, 11}) {
        insert.setInt(1, id);
        insert.addBatch();
      }
      try {
        insert.executeBatch();
      } catch (SQLException duplicate) {
        db.rollback();
      }
      statement.setFetchSize(3);
      for (var rows = statement.executeQuery("select * from items"); rows.next(); ) {}
      db.setAutoCommit(true);
      statement.setQueryTimeout(1);
      try {
        statement.execute("select pg_sleep(60)");
      } catch (SQLException cancelled) {
        db.createStatement().execute("delete from items where id < 3");
      }
    }
  }
}
