package dev.varve.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.Store;
import dev.varve.sql.jdbc.VarveDataSource;
import dev.varve.sql.session.Database;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.data.jdbc.autoconfigure.DataJdbcRepositoriesAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.data.annotation.Id;
import org.springframework.data.jdbc.core.JdbcAggregateTemplate;
import org.springframework.data.jdbc.core.dialect.JdbcDialect;
import org.springframework.data.jdbc.repository.config.EnableJdbcRepositories;
import org.springframework.jdbc.core.JdbcTemplate;

/// Uses the starter's classes as an application of release 0.1.1 does.
@NullMarked
final class ReleasedApiTest {
  @Test
  @SuppressWarnings("deprecation")
  void provider_selects_the_dialect() {
    try (Database database = Database.inMemory()) {
      JdbcTemplate jdbc = new JdbcTemplate(new VarveDataSource(database));
      var dialect = (VarveDialect) new VarveDialect.Provider().getDialect(jdbc).orElseThrow();
      assertEquals("Varve", dialect.getName());
      assertEquals(
          1, jdbc.queryForObject("SELECT 1 " + dialect.limit().getLimit(1), Integer.class));
    }
  }

  record Note(@Id @Nullable Long id, String text) {}

  @ImportAutoConfiguration({
    VarveAutoConfiguration.class,
    DataSourceTransactionManagerAutoConfiguration.class,
    JdbcTemplateAutoConfiguration.class,
    DataJdbcRepositoriesAutoConfiguration.class
  })
  @EnableJdbcRepositories
  static class Application {
    @Bean
    @SuppressWarnings("deprecation")
    JdbcDialect dialect() {
      return new VarveDialect();
    }
  }

  @Test
  void spring_data_saves_and_finds_with_the_dialect() {
    try (var context =
        new SpringApplicationBuilder(Application.class)
            .properties(
                "varve.in-memory=true", "logging.level.root=warn", "spring.main.banner-mode=off")
            .run()) {
      assertEquals("Varve", context.getBean(JdbcDialect.class).getName());
      context
          .getBean(JdbcTemplate.class)
          .execute("CREATE TABLE note (id BIGSERIAL PRIMARY KEY, text TEXT)");
      JdbcAggregateTemplate notes = context.getBean(JdbcAggregateTemplate.class);
      assertEquals(new Note(1L, "first"), notes.save(new Note(null, "first")));
      notes.save(new Note(1L, "changed"));
      assertEquals(List.of(new Note(1L, "changed")), notes.findAll(Note.class));
    }
  }

  @Test
  void five_arguments_configure_a_store() {
    try (Store store = new VarveAutoConfiguration().varveStore(properties("ignored", true))) {
      assertEquals(32 << 20, store.options().memory().bytes());
    }
  }

  @Test
  void mistaken_directory_is_rejected() {
    for (String name : new String[] {"~/data", "${DATA}", ":memory:", "jdbc:varve:data"}) {
      var e =
          assertThrows(
              InvalidConfigurationPropertyValueException.class,
              () -> new VarveAutoConfiguration().varveStore(properties(name, false)));
      assertTrue(e.getMessage().contains("varve.directory"), e.getMessage());
      assertFalse(Files.exists(Path.of(name)));
    }
  }

  private static VarveProperties properties(String directory, boolean inMemory) {
    return new VarveProperties(
        Path.of(directory),
        inMemory,
        null,
        Map.of("memory", "32MiB"),
        new VarveProperties.Caches(null, Map.of()));
  }
}
