package dev.varve.sql.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import java.util.stream.IntStream;

/// The stored form of tables and views, described in `docs/format/sql.md`.
public final class CatalogCodec {
  private CatalogCodec() {}

  /// Encodes a table.
  public static byte[] encode(Table table) {
    return TableCodec.encode(table);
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

  /// Decodes a table.
  public static Table table(byte[] bytes) {
    return TableCodec.decode(bytes);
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

    Out type(SqlType type) {
      return text(type.kind().name()).number(type.precision()).number(type.scale());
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

    SqlType type() {
      return new SqlType(SqlType.Kind.valueOf(text()), number(), number());
    }

    <T> List<T> list(Supplier<T> reader) {
      return List.copyOf(IntStream.range(0, number()).mapToObj(_ -> reader.get()).toList());
    }
  }
}
