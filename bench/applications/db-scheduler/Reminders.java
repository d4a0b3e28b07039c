import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.github.kagkarlsson.scheduler.task.schedule.FixedDelay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import org.postgresql.ds.PGSimpleDataSource;

public class Reminders {
  static void remind() {
    try {
      URI.create(System.getenv("WORK_URL") + "/reminders").toURL().openStream().close();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  public static void main(String[] arguments) {
    var database = new PGSimpleDataSource();
    database.setUrl(System.getenv("JDBC_DATABASE_URL"));
    var task = Tasks.recurring("reminders", FixedDelay.ofSeconds(1)).execute((instance, context) -> remind());
    var second = Duration.ofSeconds(1);
    Scheduler.create(database).startTasks(task).pollingInterval(second).heartbeatInterval(second).missedHeartbeatsLimit(5).build().start();
  }
}
