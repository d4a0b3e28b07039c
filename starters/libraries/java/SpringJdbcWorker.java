// Takes and releases a lock of Spring Integration's JdbcLockRegistry on PostgreSQL.
// Change the calls and their options to those of your own code.
import com.zaxxer.hikari.HikariDataSource;
import java.time.Duration;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;

public class SpringJdbcWorker {
  // All instances start at once, and IF NOT EXISTS does not cover a concurrent CREATE.
  static final String CREATE_TABLE = "DO $$ BEGIN CREATE TABLE IF NOT EXISTS int_lock (lock_key CHAR(36), region VARCHAR(100), client_id CHAR(36), "
      + "created_date TIMESTAMP NOT NULL, expired_after TIMESTAMP NOT NULL, PRIMARY KEY (lock_key, region)); "
      + "EXCEPTION WHEN unique_violation OR duplicate_table OR duplicate_object THEN NULL; END $$";

  public static void main(String[] variants) {
    var pool = new HikariDataSource();
    pool.setJdbcUrl(System.getenv("JDBC_DATABASE_URL"));
    pool.setMaximumPoolSize(2);
    new JdbcTemplate(pool).execute(CREATE_TABLE);
    var repository = new DefaultLockRepository(pool);
    repository.setTransactionManager(new JdbcTransactionManager(pool));
    repository.afterPropertiesSet();
    repository.afterSingletonsInstantiated();
    var registry = new JdbcLockRegistry(repository, Duration.ofMillis(Protocol.LEASE));
    var lock = registry.obtain(Protocol.KEY);
    // To test your own function, call it here in place of the library.
    Protocol.serve(lock::lock, lock::unlock);
  }
}
