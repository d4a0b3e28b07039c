package shop;

import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** A Spring Boot shop. With MISTAKE=1 it ignores the result of tryLock. */
@SpringBootApplication
@RestController
public class Shop {
  private static final Logger log = LoggerFactory.getLogger(Shop.class);
  private final RedissonClient redisson;

  public Shop() {
    Config config = new Config();
    config.useSingleServer().setAddress(System.getenv("REDIS_URL"));
    redisson = Redisson.create(config);
  }

  @PostMapping("/orders/{id}/ship")
  String ship(@PathVariable String id) throws InterruptedException {
    RLock lock = redisson.getLock("order:" + id);
    boolean acquired = lock.tryLock(50, 5000, TimeUnit.MILLISECONDS);
    if (!acquired && System.getenv("MISTAKE") == null) return "busy";
    try {
      log.info("Acquired lock {}", lock.getName());
      Thread.sleep(300);
      return "shipped";
    } finally {
      log.info("Releasing lock {}", lock.getName());
      if (acquired) lock.unlock();
    }
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Shop.class, arguments);
  }
}
