package dev.varve.sql.type;

import dev.varve.sql.type.time.DateStyle;
import dev.varve.sql.type.time.IntervalStyle;
import dev.varve.sql.type.time.Zone;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The state of a session on which the text and the conversions of values depend.
public interface TypeContext {
  /// UTC and the default settings, for values that belong to no session.
  TypeContext DEFAULT = new TypeContext() {};

  /// Returns the session's time zone.
  default Zone zone() {
    return Zone.UTC;
  }

  /// Returns the session's `DateStyle`.
  default DateStyle dateStyle() {
    return DateStyle.DEFAULT;
  }

  /// Returns the session's `IntervalStyle`.
  default IntervalStyle intervalStyle() {
    return IntervalStyle.POSTGRES;
  }

  /// Returns the session's `extra_float_digits`.
  default int extraFloatDigits() {
    return 1;
  }

  /// Returns the encoding of the text in binary values.
  default Charset encoding() {
    return StandardCharsets.UTF_8;
  }

  /// Returns the current time.
  default Instant now() {
    return Instant.now();
  }

  /// Returns whether `bytea` is written with octal escapes instead of in hexadecimal.
  default boolean escapesBytes() {
    return false;
  }

  /// Charges memory that is needed briefly, as for building a large value.
  default void chargeScratch(long bytes) {}

  /// Returns the names for `regclass` and its relatives, or null without a catalog.
  default @Nullable ObjectNames objectNames() {
    return null;
  }

  /// Throws unless a value of the domain's base type satisfies the domain's constraints.
  default void checkDomain(DomainType domain, @Nullable Object value) {}

  /// Returns whether `xmloption` rules out fragments.
  default boolean requiresXmlDocuments() {
    return false;
  }

  /// Returns whether `varve.strict` is on, which rejects the values that only Varve accepts.
  default boolean isStrict() {
    return false;
  }
}
