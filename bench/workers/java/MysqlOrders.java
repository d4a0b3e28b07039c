// What the programs for Connector/J share.
import java.sql.SQLException;
import javax.sql.DataSource;

class MysqlOrders {
  static Void store(DataSource pool) throws SQLException {
    try (var connection = pool.getConnection(); var statement = connection.createStatement()) {
      // The pool rolls back a transaction that is still open when its connection comes back.
      connection.setAutoCommit(false);
      statement.executeUpdate("INSERT INTO orders () VALUES ()");
      statement.executeUpdate("INSERT INTO payments () VALUES ()");
      connection.commit();
      return null;
    }
  }
}
