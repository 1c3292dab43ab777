package dev.varve.spring;

import static java.util.Objects.requireNonNull;

import com.zaxxer.hikari.HikariDataSource;
import dev.varve.KeyProviders;
import dev.varve.StoreBuilder;
import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.StoreStats;
import dev.varve.kv.UsageException;
import dev.varve.sql.jdbc.Locations;
import dev.varve.sql.session.Database;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.nio.file.Path;
import java.util.Map;
import javax.sql.DataSource;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/// Opens a store and provides the beans that use it. Each yields to one that the application
/// defines.
@AutoConfiguration(
    before = DataSourceAutoConfiguration.class,
    beforeName = VarveAutoConfiguration.BOOT_CACHES)
@EnableConfigurationProperties(VarveProperties.class)
public final class VarveAutoConfiguration {
  static final String BOOT_CACHES =
      "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration";

  @Bean
  static EmbeddedDefaults varveDefaults(ConfigurableEnvironment environment) {
    return new EmbeddedDefaults(environment);
  }

  @Bean
  @ConditionalOnMissingBean
  Store varveStore(VarveProperties properties) {
    StoreOptions options = StoreOptions.defaults();
    for (Map.Entry<String, String> option : properties.options().entrySet()) {
      options = options.with(option.getKey(), option.getValue());
    }
    if (properties.inMemory()) {
      return Varve.inMemory(options);
    }
    Path directory = properties.directory();
    String keyProvider = properties.keyProvider();
    if (directory == null && keyProvider != null) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.directory", null, "Set it to the directory that varve.key-provider encrypts.");
    }
    if (directory == null) {
      LogFactory.getLog(VarveAutoConfiguration.class)
          .info(
              "Varve's store is in memory, and is lost on shutdown. Set varve.directory to keep"
                  + " it.");
      return Varve.inMemory(options);
    }
    try {
      Locations.check(directory.toString());
    } catch (UsageException e) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.directory",
          directory,
          e.getMessage() + " (a URL belongs in spring.datasource.url)");
    }
    StoreBuilder builder = Varve.builder(directory);
    if (keyProvider != null) {
      builder = builder.key(KeyProviders.named(keyProvider));
    }
    properties.options().forEach(builder::option);
    return builder.open();
  }

  @Bean
  @ConditionalOnMissingBean
  Database varveDatabase(Store store) {
    return Database.on(store);
  }

  /// Connections are cheap, but each caches its plans, so a pool pays off.
  @Bean
  @ConditionalOnMissingBean(
      value = DataSource.class,
      type = "org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails")
  @Conditional(NoOtherDatabase.class)
  @ConfigurationProperties("spring.datasource.hikari")
  HikariDataSource dataSource(
      Database database, VarveProperties properties, ConfigurableEnvironment environment) {
    HikariDataSource pool = new HikariDataSource();
    pool.setUsername(environment.getProperty("spring.datasource.username"));
    pool.setPassword(environment.getProperty("spring.datasource.password"));
    if (!EmbeddedDefaults.poolNamesDatabase(environment)) {
      pool.setDataSource(properties.dataSource(database));
    }
    return pool;
  }

  @Bean
  @ConditionalOnBean(CacheAspectSupport.class)
  @ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
  @Conditional(NoOtherCache.class)
  VarveCacheManager cacheManager(
      Store store, VarveProperties properties, ApplicationContext context) {
    return new VarveCacheManager(store, properties.cache()::of, context.getClassLoader());
  }

  static final class NoOtherDatabase implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return !context.getEnvironment().containsProperty("spring.datasource.url")
          && !context.getEnvironment().containsProperty("spring.datasource.jndi-name")
          && !ConditionEvaluationReport.get(requireNonNull(context.getBeanFactory()))
              .getExclusions()
              .contains(DataSourceAutoConfiguration.class.getName());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  static final class HealthConfiguration {
    @Bean
    @ConditionalOnMissingBean(name = "varveHealthIndicator")
    @ConditionalOnEnabledHealthIndicator("varve")
    HealthIndicator varveHealthIndicator(Store store) {
      return () -> {
        try {
          StoreStats stats = store.stats();
          Health.Builder health = stats.failed() ? Health.down() : Health.up();
          String flushFailure = stats.lastFlushFailure();
          if (flushFailure != null) {
            health.withDetail("lastFlushFailure", flushFailure);
          }
          return health
              .withDetail("diskBytes", stats.diskBytes())
              .withDetail("memoryBytes", stats.memoryBytes())
              .withDetail("memoryBytesMax", stats.memoryBytesMax())
              .build();
        } catch (RuntimeException e) {
          return Health.down(e).build();
        }
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static final class MetricsConfiguration {
    @Bean
    @ConditionalOnMissingBean
    VarveMetrics varveMetrics(Store store) {
      return new VarveMetrics(store);
    }
  }
}
