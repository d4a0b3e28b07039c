// The JdbcTemplateLockProvider of ShedLock 4 on PostgreSQL, with the database's clock.
import java.time.Duration;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

public class ShedLock4Worker {
  public static void main(String[] variants) {
    var database = new JdbcTemplate(new DriverManagerDataSource(System.getenv("JDBC_DATABASE_URL")));
    var configuration = JdbcTemplateLockProvider.Configuration.builder()
        .withJdbcTemplate(database).usingDbTime().withLockedByValue(System.getenv("CONTENDER")).build();
    var executor = new DefaultLockingTaskExecutor(new JdbcTemplateLockProvider(configuration));
    Runnable task = Protocol::work;
    Protocol.serve(() -> executor.executeWithLock(task, new LockConfiguration(Protocol.KEY, Duration.ofMillis(Protocol.LEASE), Duration.ZERO)));
  }
}
