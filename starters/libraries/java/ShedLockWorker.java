// Runs a task under ShedLock's JdbcTemplateLockProvider on PostgreSQL, with the database's clock.
// Change the calls and their options to those of your own code.
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

public class ShedLockWorker {
  // All instances start at once, and IF NOT EXISTS does not cover a concurrent CREATE.
  static final String CREATE_TABLE = "DO $$ BEGIN CREATE TABLE IF NOT EXISTS shedlock (name VARCHAR(64) PRIMARY KEY, "
      + "lock_until TIMESTAMP NOT NULL, locked_at TIMESTAMP NOT NULL, locked_by VARCHAR(255) NOT NULL); "
      + "EXCEPTION WHEN unique_violation OR duplicate_table OR duplicate_object THEN NULL; END $$";

  public static void main(String[] variants) {
    var database = new JdbcTemplate(new DriverManagerDataSource(System.getenv("JDBC_DATABASE_URL")));
    database.execute(CREATE_TABLE);
    // The default owner is the host name, which all instances share here. A release would then match another instance's row.
    var configuration = JdbcTemplateLockProvider.Configuration.builder()
        .withJdbcTemplate(database).usingDbTime().withLockedByValue(UUID.randomUUID().toString()).build();
    var executor = new DefaultLockingTaskExecutor(new JdbcTemplateLockProvider(configuration));
    Runnable task = Protocol::work;
    // To test your own function, call it here in place of the library.
    Protocol.serve(() ->
        executor.executeWithLock(task, new LockConfiguration(Instant.now(), Protocol.KEY, Duration.ofMillis(Protocol.LEASE), Duration.ZERO)));
  }
}
