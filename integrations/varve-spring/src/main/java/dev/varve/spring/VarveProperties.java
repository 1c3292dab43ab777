package dev.varve.spring;

import dev.varve.kv.ExpiringKeyspace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.ClassUtils;

/// The `varve.*` properties. An unknown one stops the application, so a typo cannot go unnoticed.
///
/// @param directory the store's directory, created if missing; without one, the store is in memory
/// @param inMemory whether to use a store that is lost on shutdown, and ignore the directory
/// @param keyProvider the source of the encryption key, such as `file:PATH` or `env:VARIABLE`
/// @param options store options by name; if there are none, a store uses its saved ones
/// @param product the product that the data source reports; null to choose by the application
/// @param pgjdbc whether the data source has the connections of pgJDBC, as a `jdbc:varve:pg:` URL
///   has
@ConfigurationProperties(prefix = "varve", ignoreUnknownFields = false)
public record VarveProperties(
    @Nullable Path directory,
    boolean inMemory,
    @Nullable String keyProvider,
    @DefaultValue Map<String, String> options,
    @DefaultValue Caches cache,
    @Nullable Product product,
    boolean pgjdbc) {
  /// Libraries that choose their SQL by the product's name.
  private static final List<String> NEED_POSTGRESQL =
      List.of(
          "jakarta.persistence.EntityManager",
          "liquibase.Liquibase",
          "org.flywaydb.core.Flyway",
          "org.jooq.DSLContext",
          "org.quartz.Scheduler",
          "org.springframework.batch.core.repository.JobRepository",
          "org.springframework.integration.jdbc.store.JdbcMessageStore",
          "org.springframework.session.jdbc.JdbcIndexedSessionRepository");

  /// The product name in a connection's metadata.
  public enum Product {
    /// As for a `jdbc:varve:` URL.
    VARVE,
    /// As for a `jdbc:varve:postgresql:` URL.
    POSTGRESQL
  }

  /// The constructor to which Spring Boot binds the properties.
  @ConstructorBinding
  public VarveProperties {}

  /// Creates properties for the direct driver.
  public VarveProperties(
      @Nullable Path directory,
      boolean inMemory,
      @Nullable String keyProvider,
      Map<String, String> options,
      Caches cache,
      @Nullable Product product) {
    this(directory, inMemory, keyProvider, options, cache, product, false);
  }

  /// Creates properties that leave the product to the starter.
  public VarveProperties(
      @Nullable Path directory,
      boolean inMemory,
      @Nullable String keyProvider,
      Map<String, String> options,
      Caches cache) {
    this(directory, inMemory, keyProvider, options, cache, null);
  }

  boolean isInMemory() {
    return inMemory || directory == null;
  }

  /// Returns whether the application says where its store is, as release 0.1.1 required.
  boolean namesStore() {
    return inMemory || directory != null;
  }

  /// An application that worked with release 0.1.1 keeps the product name that it had.
  boolean reportsPostgreSql(boolean ownStore, @Nullable ClassLoader loader) {
    if (pgjdbc) {
      return true;
    }
    return product != null
        ? product == Product.POSTGRESQL
        : !(ownStore || namesStore())
            || NEED_POSTGRESQL.stream().anyMatch(name -> ClassUtils.isPresent(name, loader));
  }

  /// How long cache entries live.
  ///
  /// @param timeToLive the default; null if entries do not expire
  /// @param timeToLiveOf the exceptions, by cache name
  public record Caches(
      @Nullable Duration timeToLive, @DefaultValue Map<String, Duration> timeToLiveOf) {
    /// Rejects a time to live that is not positive.
    public Caches {
      if ((timeToLive != null && !timeToLive.isPositive())
          || !timeToLiveOf.values().stream().allMatch(Duration::isPositive)) {
        throw new IllegalArgumentException("a cache's time to live must be positive");
      }
    }

    Duration of(String cache) {
      return timeToLiveOf.getOrDefault(
          cache, Objects.requireNonNullElse(timeToLive, ExpiringKeyspace.FOREVER));
    }
  }
}
