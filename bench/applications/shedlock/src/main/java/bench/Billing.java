package bench;

import java.io.IOException;
import java.net.URI;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "5s")
public class Billing {
  @Bean
  static LockProvider locks(JdbcTemplate database) {
    var configuration = JdbcTemplateLockProvider.Configuration.builder().withJdbcTemplate(database).usingDbTime();
    return new JdbcTemplateLockProvider(configuration.withLockedByValue(System.getenv("CONTENDER")).build());
  }

  @Scheduled(cron = "* * * * * *")
  @SchedulerLock(name = "billing")
  public void bill() throws IOException {
    URI.create(System.getenv("WORK_URL") + "/billing").toURL().openStream().close();
  }

  public static void main(String[] arguments) {
    System.setProperty("spring.datasource.url", System.getenv("JDBC_DATABASE_URL"));
    SpringApplication.run(Billing.class, arguments);
  }
}
