// Spring's JdbcLockRegistry. As in the report, a thread holds two locks whose keys fall into one bucket.
// The outer lock is this instance's own, and the inner one is the lock under test.
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.integration.util.UUIDConverter;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;

void main() {
  var key = System.getenv("LOCK_KEY");
  var url = URI.create(System.getenv("DATABASE_URL"));
  var login = url.getUserInfo().split(":", 2);
  var source = new PGSimpleDataSource();
  source.setUrl("jdbc:postgresql://" + url.getHost() + ":" + url.getPort() + url.getPath());
  source.setUser(login[0]);
  if (login.length > 1) source.setPassword(login[1]);
  try {
    new JdbcTemplate(source).execute("""
        CREATE TABLE IF NOT EXISTS int_lock (lock_key char(36), region varchar(100), client_id char(36),
          created_date timestamp NOT NULL, expired_after timestamp NOT NULL, PRIMARY KEY (lock_key, region))""");
  } catch (org.springframework.dao.DataAccessException error) {
    System.err.println(error); // Another instance may be creating it too.
  }
  var repository = new DefaultLockRepository(source);
  repository.setTransactionManager(new DataSourceTransactionManager(source));
  repository.afterPropertiesSet();
  repository.afterSingletonsInstantiated();
  var registry = new JdbcLockRegistry(repository, Duration.ofMillis(Long.parseLong(System.getenv("LOCK_TTL_MS"))));

  var job = "job-" + UUID.randomUUID() + "-";
  var outer = registry.obtain(
      Stream.iterate(0, n -> n + 1).map(n -> job + n).filter(name -> bucket(name) == bucket(key)).findFirst().get());
  var inner = registry.obtain(key);

  while (true) {
    tellTest("try " + key);
    var entered = false;
    try {
      outer.lock();
      try {
        inner.lock();
        entered = true;
        tellTest("enter " + key);
        inner.unlock();
      } finally {
        outer.unlock();
      }
    } catch (RuntimeException error) {
      System.err.println(error);
      if (!entered) IO.println("refused " + key);
    }
  }
}

int bucket(String key) {
  return UUIDConverter.getUUID(key).toString().hashCode() & 255;
}

void tellTest(String message) {
  IO.println(message);
  if (IO.readln() == null) System.exit(0);
}
