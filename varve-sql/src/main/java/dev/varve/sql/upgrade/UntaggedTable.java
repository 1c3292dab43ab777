package dev.varve.sql.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Deferral;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.catalog.Validity;
import dev.varve.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads a table in the untagged form of releases 0.1.0 and 0.1.1.
final class UntaggedTable {
  /// Added to the engine code of a columnar space.
  private static final int COLUMNAR = 256;

  private final ByteBuffer bytes;

  UntaggedTable(byte[] record) {
    bytes = ByteBuffer.wrap(record);
  }

  Table table() {
    return new Table(
        number(),
        text(),
        space(),
        list(this::column),
        number(),
        list(this::index),
        list(() -> new Check(text(), text())),
        list(this::foreignKey),
        bytes.hasRemaining() ? new TimeSeries(number(), bytes.getLong(), bytes.getLong()) : null);
  }

  private int number() {
    return bytes.getInt();
  }

  private boolean flag() {
    return bytes.get() != 0;
  }

  private String text() {
    byte[] utf8 = new byte[number()];
    bytes.get(utf8);
    return new String(utf8, UTF_8);
  }

  private @Nullable String optional() {
    return flag() ? text() : null;
  }

  private SqlType type() {
    return new SqlType(SqlType.Kind.valueOf(text()), number(), number());
  }

  private Space space() {
    int id = number();
    int code = number();
    return new Space(id, TableEngine.ofCode(code & ~COLUMNAR), (code & COLUMNAR) != 0);
  }

  private Column column() {
    return new Column(text(), type(), flag(), optional(), flag(), number(), optional());
  }

  private Index index() {
    return new Index(
        number(),
        text(),
        space(),
        text(),
        Index.Role.valueOf(text()),
        list(this::number),
        list(this::flag),
        list(() -> Map.entry(text(), text())).stream()
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue)),
        flag());
  }

  private ForeignKey foreignKey() {
    return new ForeignKey(
        text(),
        list(this::number),
        number(),
        number(),
        ForeignKey.Action.valueOf(text()),
        ForeignKey.Action.valueOf(text()),
        false,
        List.of(),
        Deferral.NOT_DEFERRABLE,
        Validity.VALID);
  }

  private <T> List<T> list(Supplier<T> reader) {
    return List.copyOf(IntStream.range(0, number()).mapToObj(_ -> reader.get()).toList());
  }
}
