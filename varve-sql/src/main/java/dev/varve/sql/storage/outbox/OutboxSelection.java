package dev.varve.sql.storage.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.storage.OlderFormats;
import dev.varve.sql.storage.row.Records;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.RowType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The filter and the columns with which the rows of an [Outbox] have been sent.
///
/// @param slots the table's slot count
public record OutboxSelection(String filter, int slots, List<Sent> columns) {
  private static final byte VERSION = 2;

  /// The slot of a name that no column has now. The base still has values under it.
  public static final int GONE = -2;

  /// A column, with its [#spellings].
  public record Sent(String name, int slot, Set<String> spellings) {}

  public static OutboxSelection of(String filter, Table table, @Nullable OutboxSelection previous) {
    List<Sent> columns = new ArrayList<>();
    table.columns().forEach(c -> columns.add(new Sent(c.name(), c.slot(), spellings(c))));
    if (previous != null) {
      previous.columns.stream()
          .filter(sent -> table.columnIndex(sent.name) < 0)
          .forEach(sent -> columns.add(new Sent(sent.name, GONE, Set.of())));
    }
    return new OutboxSelection(filter, table.slots(), columns);
  }

  /// Lists what in the catalog decides the text of a column's values: each enum label, the fields
  /// of each composite type, and a virtual column's expression. The texts stay the same while no
  /// item disappears.
  private static Set<String> spellings(Column column) {
    Set<String> items = new HashSet<>();
    if (column.isVirtual()) {
      items.add(column.type() + " = " + column.generatedSql());
    }
    var _ =
        UserTypes.anyPart(
            column.type(),
            part -> {
              int id = UserTypes.id(part.base());
              if (part.definition() instanceof EnumType labels) {
                labels.values().forEach(v -> items.add(id + " " + v.rank() + " " + v.label()));
              } else if (part.definition() instanceof RowType row) {
                items.add(
                    row.fields().stream()
                        .map(field -> " " + field.slot())
                        .collect(Collectors.joining("", Integer.toString(id), "")));
              }
              return false;
            });
    return items;
  }

  /// Returns whether rows that were sent with this selection would be sent differently now.
  boolean isOutdated(String newFilter, Table table) {
    if (!filter.equals(newFilter)) {
      return true;
    }
    return table.columns().stream().anyMatch(this::isOutdated);
  }

  /// Returns whether the key of a row that was sent may have another text now.
  boolean hasRespelledKey(Table table) {
    for (int position : RowIdentity.columns(table)) {
      Column column = table.columns().get(position);
      if (columns.stream()
          .anyMatch(s -> s.slot == column.slot() && !spellings(column).containsAll(s.spellings))) {
        return true;
      }
    }
    return false;
  }

  private boolean isOutdated(Column column) {
    Sent sent =
        columns.stream().filter(each -> each.name.equals(column.name())).findAny().orElse(null);
    if (column.slot() >= slots) {
      return sent != null || column.missing() != null || column.isVirtual();
    }
    return sent == null
        || sent.slot != column.slot()
        || !spellings(column).containsAll(sent.spellings);
  }

  public byte[] encode() {
    List<String> parts = new ArrayList<>(List.of(filter));
    for (Sent column : columns) {
      parts.addAll(List.of(column.name, "" + column.slot, "" + column.spellings.size()));
      parts.addAll(column.spellings.stream().sorted().toList());
    }
    byte[] text = String.join("\0", parts).getBytes(UTF_8);
    return ByteBuffer.allocate(5 + text.length).put(VERSION).putInt(slots).put(text).array();
  }

  static OutboxSelection decode(byte[] stored, Table table, OlderFormats older) {
    ByteBuffer in =
        Records.open(stored[0] == 1 ? older.syncSelection(stored, table) : stored, VERSION);
    int slots = in.getInt();
    List<String> parts = Arrays.asList(UTF_8.decode(in).toString().split("\0", -1));
    List<Sent> columns = new ArrayList<>();
    for (int i = 1; i < parts.size(); ) {
      String name = parts.get(i++);
      int slot = Integer.parseInt(parts.get(i++));
      int count = Integer.parseInt(parts.get(i++));
      columns.add(new Sent(name, slot, Set.copyOf(parts.subList(i, i + count))));
      i += count;
    }
    return new OutboxSelection(parts.getFirst(), slots, columns);
  }
}
