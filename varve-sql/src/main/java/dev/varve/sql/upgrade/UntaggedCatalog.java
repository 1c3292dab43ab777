package dev.varve.sql.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Securable;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.StoredQuery.Binding;
import dev.varve.sql.catalog.StoredQuery.BoundColumn;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.View;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Converts the records of format 1 to entries of the schema `public`. See `docs/format/sql.md`.
final class UntaggedCatalog {
  private record OldView(View view, List<String> dependencies) {}

  private final ByteBuffer bytes;

  private UntaggedCatalog(byte[] record) {
    bytes = ByteBuffer.wrap(record);
  }

  /// Reads the values of the keys `t`, `v` and `g`.
  ///
  /// @param ids allocates the ids that views did not have
  static List<Entry> read(
      List<byte[]> tables, List<byte[]> views, List<byte[]> grants, IntSupplier ids) {
    Map<String, Grants> grantsByKey = new HashMap<>();
    grants.stream().map(UntaggedCatalog::new).forEach(in -> in.readGrants(grantsByKey));
    Map<String, Definition> byName = new HashMap<>();
    List<Entry> entries = new ArrayList<>();
    entries.add(
        new Entry(Namespace.PUBLIC, Namespace.ROOT)
            .with(
                grantsByKey
                    .getOrDefault("s", Grants.NONE)
                    .grant(Securable.SCHEMA, Grants.PUBLIC, Set.of(Privilege.USAGE))));
    for (byte[] record : tables) {
      Table table = new UntaggedTable(record).table();
      byName.put(table.name(), table);
      entries.add(entry(table, grantsByKey.getOrDefault("t" + table.id(), Grants.NONE)));
    }
    List<OldView> old = new ArrayList<>();
    views.forEach(record -> old.add(new UntaggedCatalog(record).view(ids.getAsInt())));
    old.forEach(each -> byName.put(each.view.name(), each.view));
    for (OldView each : old) {
      entries.add(
          entry(
              bound(each, byName), grantsByKey.getOrDefault("v" + each.view.name(), Grants.NONE)));
    }
    return entries;
  }

  private static Entry entry(Definition definition, Grants grants) {
    return new Entry(definition, Namespace.PUBLIC.id()).with(grants);
  }

  /// Binds a view to the present columns of its tables. The query is not parsed, because it may
  /// call functions that the application has yet to register.
  private static View bound(OldView old, Map<String, Definition> byName) {
    String sql = old.view.query().sql();
    Set<String> words = Identifiers.words(sql);
    List<Binding> bindings = new ArrayList<>();
    for (String name : old.dependencies) {
      Definition target = byName.get(name);
      if (target != null && words.contains(name)) {
        List<BoundColumn> columns =
            target.columns().stream().map(c -> new BoundColumn(c.name(), c.slot(), true)).toList();
        bindings.add(new Binding(false, null, name, target.id(), columns, List.of()));
        bindings.add(
            new Binding(false, Namespace.PUBLIC.name(), name, target.id(), columns, List.of()));
      }
    }
    return old.view.withQuery(new StoredQuery(sql, bindings, false));
  }

  private OldView view(int id) {
    String name = text();
    List<String> names = list(this::text);
    List<SqlType> types =
        list(() -> new SqlType(SqlType.Kind.valueOf(text()), bytes.getInt(), bytes.getInt()));
    StoredQuery query = new StoredQuery(text(), List.of(), false);
    List<String> dependencies = list(this::text);
    var _ = list(this::text);
    List<Column> columns =
        IntStream.range(0, names.size())
            .mapToObj(i -> new Column(names.get(i), types.get(i), i))
            .toList();
    return new OldView(
        new View(id, name, columns, query, bytes.hasRemaining() && bytes.get() != 0, false),
        dependencies);
  }

  private void readGrants(Map<String, Grants> byKey) {
    String key = text();
    Securable kind = key.equals("s") ? Securable.SCHEMA : Securable.TABLE;
    Grants grants = Grants.NONE;
    for (int left = bytes.getInt(); left > 0; left--) {
      String user = text();
      Set<Privilege> held = new TreeSet<>(list(() -> Privilege.valueOf(text())));
      grants =
          held.contains(Privilege.OWNER) ? grants.withOwner(user) : grants.grant(kind, user, held);
    }
    byKey.put(key, grants);
  }

  private String text() {
    byte[] utf8 = new byte[bytes.getInt()];
    bytes.get(utf8);
    return new String(utf8, UTF_8);
  }

  private <T> List<T> list(Supplier<T> reader) {
    return IntStream.range(0, bytes.getInt()).mapToObj(_ -> reader.get()).toList();
  }
}
