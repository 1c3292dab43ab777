package dev.varve.sql.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.EngineKind;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.ValueCodec;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The stored form of tables and views, described in `docs/format/sql.md`.
public final class CatalogCodec {
  /// Added to the engine code of a columnar space.
  private static final int COLUMNAR = 256;

  private CatalogCodec() {}

  /// Encodes a table.
  public static byte[] encode(Table table) {
    Out out = new Out().number(table.id()).text(table.name()).space(table.space());
    out.list(
        table.columns(),
        c ->
            out.text(c.name())
                .type(c.type())
                .flag(c.notNull())
                .optional(c.defaultSql())
                .flag(c.autoIncrement())
                .number(c.slot())
                .optional(c.missing()));
    out.number(table.slots()).list(table.indexes(), index -> write(out, index));
    out.list(table.checks(), check -> out.text(check.name()).text(check.sql()));
    out.list(
        table.foreignKeys(),
        k ->
            out.text(k.name())
                .list(k.columns(), out::number)
                .number(k.parentId())
                .number(k.parentIndexId())
                .text(k.onDelete().name())
                .text(k.onUpdate().name()));
    TimeSeries series = table.series();
    if (series != null) {
      out.number(series.slot())
          .bytes
          .writeBytes(
              ByteBuffer.allocate(16)
                  .putLong(series.ttlSeconds())
                  .putLong(series.maxBytes())
                  .array());
    }
    return out.bytes.toByteArray();
  }

  /// Encodes a view.
  public static byte[] encode(View view) {
    Out out = new Out().text(view.name());
    out.list(view.columns(), out::text).list(view.types(), out::type);
    out.text(view.sql()).list(view.dependencies(), out::text).list(view.sources(), out::text);
    if (view.securityBarrier()) {
      out.flag(true);
    }
    return out.bytes.toByteArray();
  }

  /// Encodes the privileges on one object.
  public static byte[] encode(String object, Map<String, Set<Privilege>> users) {
    Out out = new Out().text(object);
    out.list(
        users.entrySet(),
        user -> out.text(user.getKey()).list(user.getValue(), each -> out.text(each.name())));
    return out.bytes.toByteArray();
  }

  /// Decodes an object's key and the privileges on it.
  public static Map.Entry<String, Map<String, Set<Privilege>>> grants(byte[] bytes) {
    In in = new In(ByteBuffer.wrap(bytes));
    String object = in.text();
    Map<String, Set<Privilege>> users = new TreeMap<>();
    for (int left = in.number(); left > 0; left--) {
      users.put(in.text(), new TreeSet<>(in.list(() -> Privilege.valueOf(in.text()))));
    }
    return Map.entry(object, users);
  }

  private static void write(Out out, Index index) {
    out.number(index.id()).text(index.name()).space(index.space()).text(index.kind());
    out.text(index.role().name())
        .list(index.columns(), out::number)
        .list(index.descending(), out::flag);
    out.list(
        new TreeMap<>(index.options()).entrySet(), e -> out.text(e.getKey()).text(e.getValue()));
    out.flag(index.ready());
  }

  /// Decodes a table.
  public static Table table(byte[] bytes) {
    In in = new In(ByteBuffer.wrap(bytes));
    return new Table(
        in.number(),
        in.text(),
        in.space(),
        in.list(in::column),
        in.number(),
        in.list(in::index),
        in.list(() -> new Check(in.text(), in.text())),
        in.list(in::foreignKey),
        in.bytes.hasRemaining()
            ? new TimeSeries(in.number(), in.bytes.getLong(), in.bytes.getLong())
            : null);
  }

  /// Decodes a view.
  public static View view(byte[] bytes) {
    In in = new In(ByteBuffer.wrap(bytes));
    return new View(
        in.text(),
        in.list(in::text),
        in.list(in::type),
        in.text(),
        in.list(in::text),
        in.list(in::text),
        in.bytes.hasRemaining() && in.flag());
  }

  private static final class Out {
    final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    Out number(int value) {
      bytes.writeBytes(ByteBuffer.allocate(4).putInt(value).array());
      return this;
    }

    Out flag(boolean value) {
      bytes.write(value ? 1 : 0);
      return this;
    }

    Out text(String value) {
      byte[] utf8 = ValueCodec.toBytes(value);
      number(utf8.length).bytes.writeBytes(utf8);
      return this;
    }

    Out optional(@Nullable String value) {
      return value == null ? flag(false) : flag(true).text(value);
    }

    Out type(SqlType type) {
      return text(type.kind().name()).number(type.precision()).number(type.scale());
    }

    Out space(Space space) {
      return number(space.id()).number(space.engine().code() | (space.columnar() ? COLUMNAR : 0));
    }

    <T> Out list(Collection<T> items, Consumer<T> writer) {
      number(items.size());
      items.forEach(writer);
      return this;
    }
  }

  private record In(ByteBuffer bytes) {
    int number() {
      return bytes.getInt();
    }

    boolean flag() {
      return bytes.get() != 0;
    }

    String text() {
      byte[] utf8 = new byte[number()];
      bytes.get(utf8);
      return new String(utf8, UTF_8);
    }

    @Nullable String optional() {
      return flag() ? text() : null;
    }

    SqlType type() {
      return new SqlType(SqlType.Kind.valueOf(text()), number(), number());
    }

    Space space() {
      int id = number();
      int code = number();
      return new Space(id, EngineKind.ofCode(code & ~COLUMNAR), (code & COLUMNAR) != 0);
    }

    Column column() {
      return new Column(text(), type(), flag(), optional(), flag(), number(), optional());
    }

    Index index() {
      return new Index(
          number(),
          text(),
          space(),
          text(),
          Index.Role.valueOf(text()),
          list(this::number),
          list(this::flag),
          options(),
          flag());
    }

    Map<String, String> options() {
      return list(() -> Map.entry(text(), text())).stream()
          .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    ForeignKey foreignKey() {
      return new ForeignKey(
          text(),
          list(this::number),
          number(),
          number(),
          ForeignKey.Action.valueOf(text()),
          ForeignKey.Action.valueOf(text()));
    }

    <T> List<T> list(Supplier<T> reader) {
      return List.copyOf(IntStream.range(0, number()).mapToObj(_ -> reader.get()).toList());
    }
  }
}
