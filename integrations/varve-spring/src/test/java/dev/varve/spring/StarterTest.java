package dev.varve.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.varve.KeyFile;
import dev.varve.Varve;
import dev.varve.fs.Fault;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FaultRule;
import dev.varve.fs.FileOperation;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.fs.SyncFailure;
import dev.varve.kv.Store;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

class StarterTest {
  private static final String DDL_AUTO = "spring.jpa.hibernate.ddl-auto";

  private final ApplicationContextRunner plain =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  VarveAutoConfiguration.class,
                  DataSourceAutoConfiguration.class,
                  JdbcTemplateAutoConfiguration.class,
                  CacheAutoConfiguration.class));
  private final ApplicationContextRunner memory = plain.withPropertyValues("varve.in-memory=true");

  @EnableCaching
  static class Caching {}

  @EnableCaching
  static class Squares {
    static final AtomicInteger CALLS = new AtomicInteger();

    @Cacheable("squares")
    public long of(long n) {
      CALLS.incrementAndGet();
      return n * n;
    }
  }

  @Test
  void tables_and_caches_survive_a_restart(@TempDir Path directory) {
    ApplicationContextRunner application =
        plain
            .withUserConfiguration(Squares.class)
            .withPropertyValues("varve.directory=" + directory);
    application
        .withPropertyValues(
            "varve.options.memory=48MiB", "spring.datasource.hikari.maximum-pool-size=3")
        .run(context -> {
          context.getBean(JdbcTemplate.class).execute("CREATE TABLE t AS SELECT 7 AS n");
          assertThat(context.getBean(Squares.class).of(3)).isEqualTo(9);
          assertThat(context.getBean(HikariDataSource.class).getMaximumPoolSize()).isEqualTo(3);
        });
    int calls = Squares.CALLS.get();
    application.run(context -> {
      assertThat(context.getBean(JdbcTemplate.class).queryForList("SELECT n FROM t", Long.class))
          .containsExactly(7L);
      assertThat(context.getBean(Squares.class).of(3)).isEqualTo(9);
      assertThat(Squares.CALLS).hasValue(calls);
      assertThat(context.getBean(CacheManager.class).getCacheNames()).containsExactly("squares");
      assertThat(context.getBean(Store.class).options().memory().bytes()).isEqualTo(48 << 20);
    });
  }

  @Test
  void a_key_provider_encrypts_the_store(@TempDir Path directory) {
    Path key = directory.resolve("key");
    String id = KeyFile.create(key).currentKey().id();
    ApplicationContextRunner application =
        plain.withPropertyValues("varve.directory=" + directory.resolve("store"));
    application
        .withPropertyValues("varve.key-provider=file:" + key)
        .run(context -> assertThat(context.getBean(Store.class).keyId()).contains(id));
    application.run(context -> assertThat(context).getFailure().hasStackTraceContaining(id));
  }

  @Test
  void bad_properties_stop_the_application_and_are_named() {
    plain
        .withPropertyValues("varve.key-provider=env:KEY")
        .run(
            context -> assertThat(context).getFailure().hasStackTraceContaining("varve.directory"));
    for (String bad :
        new String[] {"directroy=x", "options.memroy=1GiB", "cache.time-to-live=0s"}) {
      memory
          .withPropertyValues("varve." + bad)
          .run(context ->
              assertThat(context)
                  .getFailure()
                  .hasStackTraceContaining(
                      bad.startsWith("cache") ? "positive" : bad.replaceAll(".*\\.|=.*", "")));
    }
  }

  @Test
  void the_application_s_own_choices_win() {
    Store own = Varve.inMemory();
    plain
        .withBean(Store.class, () -> own)
        .withUserConfiguration(Squares.class)
        .withPropertyValues(
            "spring.datasource.url=jdbc:varve:mem:other", "spring.cache.type=simple")
        .run(context -> {
          assertThat(context.getBean(Store.class)).isSameAs(own);
          assertThat(context).doesNotHaveBean(VarveCacheManager.class);
          assertThat(context.getBean(HikariDataSource.class).getJdbcUrl()).endsWith("other");
        });
  }

  @Test
  void without_properties_the_store_is_in_memory_and_caches_stay_as_they_are() {
    plain
        .withUserConfiguration(Squares.class)
        .run(context -> {
          assertThat(context).doesNotHaveBean(VarveCacheManager.class);
          assertThat(context.getEnvironment().getProperty(DDL_AUTO)).isEqualTo("create-drop");
          assertThat(product(context)).isEqualTo("PostgreSQL");
        });
  }

  @Test
  void the_starter_supplies_caches_if_spring_boot_cannot() {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(VarveAutoConfiguration.class))
        .withClassLoader(new FilteredClassLoader(CacheAutoConfiguration.class))
        .withUserConfiguration(Caching.class)
        .run(context -> assertThat(context).hasSingleBean(VarveCacheManager.class));
  }

  @Test
  void only_a_database_in_memory_is_recreated(@TempDir Path directory) {
    DataSource own = new DriverManagerDataSource("jdbc:varve:" + directory);
    for (ApplicationContextRunner application :
        List.of(
            plain.withPropertyValues("varve.directory=" + directory),
            plain.withPropertyValues("spring.datasource.url=jdbc:varve:" + directory),
            plain.withBean(Store.class, () -> Varve.open(directory)),
            memory.withBean(DataSource.class, () -> own),
            plain
                .withPropertyValues("spring.datasource.url=jdbc:varve:mem:unused")
                .withBean(DataSource.class, () -> own))) {
      application.run(
          context -> assertThat(context.getEnvironment().getProperty(DDL_AUTO)).isNull());
    }
    plain
        .withPropertyValues("spring.datasource.url=jdbc:varve:mem:a")
        .run(context -> assertThat(context.getEnvironment().getProperty(DDL_AUTO)).isNotNull());
  }

  @Test
  void the_default_is_the_same_whichever_libraries_are_present() {
    ApplicationContextRunner few =
        memory.withClassLoader(
            new FilteredClassLoader(
                "jakarta.persistence",
                "liquibase",
                "org.flywaydb",
                "org.quartz",
                "org.springframework.batch"));
    few.run(context -> {
      assertThat(product(context)).isEqualTo("PostgreSQL");
      assertThat(context.getEnvironment().getProperty("spring.sql.init.mode")).isEqualTo("always");
    });
    few.withPropertyValues("varve.product=varve")
        .run(context -> assertThat(product(context)).isEqualTo("Varve"));
    memory.run(context -> assertThat(product(context)).isEqualTo("PostgreSQL"));
  }

  private static String product(ApplicationContext context) throws SQLException {
    try (Connection db = context.getBean(DataSource.class).getConnection()) {
      return db.getMetaData().getDatabaseProductName();
    }
  }

  @Test
  void health_and_metrics_are_optional() {
    memory
        .withClassLoader(new FilteredClassLoader(HealthIndicator.class, MeterBinder.class))
        .run(context ->
            assertThat(context)
                .hasSingleBean(Store.class)
                .doesNotHaveBean("varveHealthIndicator")
                .doesNotHaveBean("varveMetrics")
                .doesNotHaveBean(CacheManager.class));
  }

  @Test
  void health_and_metrics_follow_the_store() {
    FaultFileSystem files = new FaultFileSystem(new MemoryFileSystem());
    plain
        .withBean(Store.class, () -> Varve.builder(Path.of("/store")).fileSystem(files).open())
        .run(context -> {
          Store store = context.getBean(Store.class);
          HealthIndicator health = context.getBean("varveHealthIndicator", HealthIndicator.class);
          SimpleMeterRegistry registry = new SimpleMeterRegistry();
          context.getBean(VarveMetrics.class).bindTo(registry);
          var keyspace = store.keyspace("k");
          double before = registry.get("varve.store.commits").functionCounter().count();
          keyspace.put(new byte[1], new byte[1]);
          assertThat(registry.get("varve.store.commits").functionCounter().count())
              .isGreaterThan(before);
          assertThat(health.health().getStatus()).isEqualTo(Status.UP);

          files.with(
              FaultRule.when(FaultRule.kind(FileOperation.Kind.SYNC, FileOperation.Kind.FORCE))
                  .then(new Fault.SyncFails(SyncFailure.PAGES_REVERTED)));
          assertThatThrownBy(() -> keyspace.put(new byte[1], new byte[1])).isNotNull();
          assertThat(health.health().getStatus()).isEqualTo(Status.DOWN);
          assertThat(registry.get("varve.store.failed").gauge().value()).isEqualTo(1);
        });
  }

  @Test
  void a_configured_cache_provider_stays() {
    ApplicationContextRunner application =
        memory
            .withUserConfiguration(Caching.class)
            .withPropertyValues("spring.cache.caffeine.spec=maximumSize=9");
    application.run(context -> assertThat(context).doesNotHaveBean(VarveCacheManager.class));
    application
        .withPropertyValues("varve.cache.time-to-live=1h")
        .run(context -> assertThat(context).hasSingleBean(VarveCacheManager.class));
  }

  @Test
  void the_url_of_the_pool_selects_the_database(@TempDir Path directory) {
    plain
        .withPropertyValues("spring.datasource.hikari.jdbcUrl=jdbc:varve:" + directory)
        .run(context -> {
          context.getBean(JdbcTemplate.class).execute("CREATE TABLE t (n int)");
          assertThat(directory).isNotEmptyDirectory();
          assertThat(context.getEnvironment().getProperty(DDL_AUTO)).isNull();
        });
  }

  @Test
  void an_excluded_data_source_is_not_created() {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(VarveAutoConfiguration.class))
        .withInitializer(context ->
            ConditionEvaluationReport.get(context.getBeanFactory())
                .recordExclusions(List.of(DataSourceAutoConfiguration.class.getName())))
        .run(context -> assertThat(context).doesNotHaveBean(DataSource.class));
  }

  @Test
  void a_variable_named_varve_is_ignored() {
    plain
        .withUserConfiguration(Caching.class)
        .withInitializer(context ->
            context
                .getEnvironment()
                .getPropertySources()
                .addFirst(
                    new SystemEnvironmentPropertySource(
                        "systemEnvironment", Map.of("VARVE", "bin/varve", "VARVE_OPTS", "-ea"))))
        .run(context ->
            assertThat(context)
                .hasSingleBean(Store.class)
                .doesNotHaveBean(VarveCacheManager.class));
  }

  @Test
  void pgjdbc_is_chosen_by_a_property_or_a_url() {
    for (String choice :
        List.of("varve.pgjdbc=true", "spring.datasource.url=jdbc:varve:pg:mem:starter")) {
      plain
          .withPropertyValues(choice)
          .run(context -> {
            assertThat(
                    context
                        .getBean(JdbcTemplate.class)
                        .queryForObject("SHOW varve.strict", String.class))
                .isEqualTo("on");
            assertThat(context.getEnvironment().getProperty(DDL_AUTO)).isEqualTo("create-drop");
          });
    }
  }
}
