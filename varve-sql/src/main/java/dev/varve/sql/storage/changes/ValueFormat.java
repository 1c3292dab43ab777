package dev.varve.sql.storage.changes;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.DateStyle;
import dev.varve.sql.type.time.IntervalStyle;
import dev.varve.sql.type.time.Zone;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Converts the logged text of a value to the form that a consumer's settings ask for. Values of
/// users' types stay as they are, because their types may have changed since.
final class ValueFormat {
  final Settings settings;
  private final boolean standard;
  private final Map<Integer, Optional<SqlType>> types = new HashMap<>();

  ValueFormat(Settings settings) {
    this.settings = settings;
    standard =
        settings.zone().equals(Zone.UTC)
            && settings.dateStyle().equals(DateStyle.DEFAULT)
            && settings.intervalStyle() == IntervalStyle.POSTGRES
            && settings.extraFloatDigits() > 0
            && !settings.escapesBytes();
  }

  private @Nullable SqlType builtIn(Routes.Field field) {
    return types
        .computeIfAbsent(
            field.type(),
            oid ->
                Optional.ofNullable(PgType.find(oid))
                    .map(PgType::type)
                    .filter(type -> !ObjectIdType.isIn(type)))
        .orElse(null);
  }

  /// Returns UTF-8.
  byte[] text(Routes.Field field, byte[] logged) {
    SqlType type = standard ? null : builtIn(field);
    return type == null || type.isInteger() || type.kind() == SqlType.Kind.TEXT
        ? logged
        : Values.output(parse(logged, type), type, settings).getBytes(UTF_8);
  }

  /// Returns null if the value must be sent as text.
  byte @Nullable [] binary(Routes.Field field, byte[] logged) {
    SqlType type = builtIn(field);
    return type == null ? null : type.definition().send(parse(logged, type), type, settings);
  }

  private static Object parse(byte[] logged, SqlType type) {
    return Casts.parse(new String(logged, UTF_8), type, TypeContext.DEFAULT);
  }
}
