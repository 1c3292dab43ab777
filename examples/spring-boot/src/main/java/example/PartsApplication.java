package example;

import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.data.annotation.Id;
import org.springframework.data.jdbc.repository.config.EnableJdbcRepositories;
import org.springframework.data.repository.ListCrudRepository;
import org.springframework.jdbc.core.simple.JdbcClient;

/// Adds parts to a table, queries them, and prints the store's health. The cached count survives a
/// restart, so a second run within ten minutes prints the first run's count.
@SpringBootApplication
@EnableCaching
@EnableJdbcRepositories(considerNestedRepositories = true)
public class PartsApplication {
  record Part(@Id Long id, String name, int stock) {}

  interface Parts extends ListCrudRepository<Part, Long> {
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
      parts.saveAll(List.of(new Part(null, "gear", 40), new Part(null, "belt", 2)));
      long stock = jdbc.sql("SELECT sum(stock) FROM part").query(Long.class).single();
      System.out.printf(
          "stock %d, scarce %d, health %s, commits %.0f%n",
          stock,
          parts.countByStockLessThan(5),
          varveHealthIndicator.health().getStatus(),
          meters.get("varve.store.commits").functionCounter().count());
    };
  }
}
