package dev.varve.spring;

import dev.varve.kv.ExpiringKeyspace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/// The `varve.*` properties. An unknown one stops the application, so a typo cannot go unnoticed.
///
/// @param directory the store's directory, created if missing
/// @param inMemory whether to use a store that is lost on shutdown, and ignore the directory
/// @param keyProvider the source of the encryption key, such as `file:PATH` or `env:VARIABLE`
/// @param options store options by name; if there are none, a store uses its saved ones
@ConfigurationProperties(prefix = "varve", ignoreUnknownFields = false)
public record VarveProperties(
    @Nullable Path directory,
    boolean inMemory,
    @Nullable String keyProvider,
    @DefaultValue Map<String, String> options,
    @DefaultValue Caches cache) {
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
