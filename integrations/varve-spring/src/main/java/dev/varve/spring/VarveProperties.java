package dev.varve.spring;

import dev.varve.kv.ExpiringKeyspace;
import dev.varve.sql.jdbc.VarveDataSource;
import dev.varve.sql.session.Database;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/// The `varve.*` properties. An unknown one stops the application, so a typo cannot go unnoticed.
///
/// @param directory the store's directory, created if missing; without one, the store is in memory
/// @param inMemory whether to use a store that is lost on shutdown, and ignore the directory
/// @param keyProvider the source of the encryption key, such as `file:PATH` or `env:VARIABLE`
/// @param options store options by name; a store keeps its saved values of the others
/// @param product the driver of the data source; null means pgJDBC
/// @param pgjdbc whether a new database is strict, as through a `jdbc:varve:pg:` URL
@ConfigurationProperties(prefix = "varve", ignoreUnknownFields = false)
public record VarveProperties(
    @Nullable Path directory,
    boolean inMemory,
    @Nullable String keyProvider,
    @DefaultValue Map<String, String> options,
    @DefaultValue Caches cache,
    @Nullable Product product,
    boolean pgjdbc) {
  /// The product name in a connection's metadata.
  public enum Product {
    /// As for a `jdbc:varve:` URL.
    VARVE,
    /// As for a `jdbc:varve:postgresql:` URL.
    POSTGRESQL
  }

  boolean isInMemory() {
    return inMemory || directory == null;
  }

  VarveDataSource dataSource(Database database) {
    if (pgjdbc) {
      return VarveDataSource.throughPgJdbc(database);
    }
    return product == Product.VARVE
        ? new VarveDataSource(database)
        : VarveDataSource.asPostgreSql(database);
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
