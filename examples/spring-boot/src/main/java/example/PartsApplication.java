package example;

import io.micrometer.core.instrument.MeterRegistry;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import java.util.List;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.jdbc.core.simple.JdbcClient;

/// Saves parts with JPA, queries them with PostgreSQL's SQL, and prints the store's health.
///
/// With the profile `disk`, the parts and the cached count survive a restart, so a second run
/// within ten minutes prints twice the stock and the first run's count.
@SpringBootApplication
@EnableCaching
@EnableJpaRepositories(considerNestedRepositories = true)
public class PartsApplication {
  @Entity(name = "Part")
  static class Part {
    @Id @GeneratedValue Long id;
    int stock;
    List<String> tags;

    Part() {}

    Part(int stock, String... tags) {
      this.stock = stock;
      this.tags = List.of(tags);
    }
  }

  interface Parts extends JpaRepository<Part, Long> {
    @Cacheable("scarce")
    long countByStockLessThan(int limit);
  }

  public static void main(String[] arguments) {
    SpringApplication.run(PartsApplication.class, arguments).close();
  }

  @Bean
  CommandLineRunner report(
      Parts parts, JdbcClient jdbc, HealthIndicator varveHealthIndicator, MeterRegistry meters) {
    return _ -> {
      parts.saveAll(List.of(new Part(40, "gear", "drive"), new Part(2, "belt", "drive")));
      long stock =
          jdbc.sql("SELECT sum(stock) FROM part WHERE ? = ANY (tags)")
              .param("drive")
              .query(Long.class)
              .single();
      System.out.printf(
          "stock %d, scarce %d, health %s, commits %.0f%n",
          stock,
          parts.countByStockLessThan(5),
          varveHealthIndicator.health().getStatus(),
          meters.get("varve.store.commits").functionCounter().count());
    };
  }
}
