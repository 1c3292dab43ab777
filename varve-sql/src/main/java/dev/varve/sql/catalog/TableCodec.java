package dev.varve.sql.catalog;

import dev.varve.sql.catalog.TaggedRecord.Reader;
import dev.varve.sql.catalog.TaggedRecord.Writer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The stored form of a table, described in `docs/format/sql.md`.
public final class TableCodec {
  private record Part(
      int column,
      boolean descending,
      boolean nullsLow,
      IndexShape.@Nullable Expression computed,
      @Nullable String operatorClass) {}

  private TableCodec() {}

  /// Returns a hash of what a table's definition means, without its hints.
  public static int fingerprint(Table table) {
    return Arrays.hashCode(TaggedRecord.encodeEssential(out -> write(out, table)));
  }

  /// Encodes a foreign key as a record of its own.
  public static byte[] encode(ForeignKey key) {
    return TaggedRecord.encode(out -> writeForeignKey(out, key));
  }

  /// Reverses [#encode(ForeignKey)].
  public static ForeignKey decodeForeignKey(byte[] bytes) {
    return TaggedRecord.decode(bytes, TableCodec::readForeignKey);
  }

  /// Writes a table's fields.
  public static void write(Writer out, Table table) {
    out.id(1, table.id())
        .text(2, table.name())
        .record(3, table.space(), TableCodec::writeSpace)
        .records(4, table.columns(), TableCodec::writeColumn)
        .number(5, table.slots())
        .records(6, table.indexes(), TableCodec::writeIndex)
        .records(
            7,
            table.checks(),
            (o, c) -> o.text(1, c.name()).text(2, c.sql()).choice(3, c.validity(), Validity.VALID))
        .records(8, table.foreignKeys(), TableCodec::writeForeignKey)
        .record(
            9,
            table.series(),
            (o, s) ->
                o.number(1, s.slot())
                    .number(2, s.ttlSeconds())
                    .number(3, s.maxBytes())
                    .record(
                        4,
                        s.rollUp(),
                        (link, r) -> link.id(1, r.view()).id(2, r.source()).id(3, r.finer()))
                    .text(5, s.sizeGroup())
                    .numbers(6, s.uniqueSlots())
                    .records(
                        TaggedRecord.IGNORABLE,
                        new TreeMap<>(s.fields()).entrySet(),
                        (field, each) -> each.getValue().write(field.number(1, each.getKey()))))
        .record(20, table.distribution(), (o, d) -> o.number(1, d.column()))
        .record(30, table.partitionKey(), (o, key) -> key.write(o))
        .record(31, table.bound(), (o, bound) -> bound.write(o))
        .record(
            32,
            table.ancestry().equals(Ancestry.NONE) ? null : table.ancestry(),
            (o, ancestry) -> ancestry.write(o));
  }

  /// Reads a table's fields.
  public static Table read(Reader in) {
    return new Table(
        in.integer(1),
        in.text(2),
        in.record(3, TableCodec::readSpace),
        in.records(4, TableCodec::readColumn),
        in.integer(5),
        in.records(6, TableCodec::readIndex),
        in.records(7, c -> new Check(c.text(1), c.text(2), c.choice(3, Validity.VALID))),
        in.records(8, TableCodec::readForeignKey),
        in.optionalRecord(
            9,
            s ->
                new TimeSeries(
                    s.integer(1),
                    s.number(2),
                    s.number(3),
                    s.optionalRecord(4, r -> new RollUp(r.integer(1), r.integer(2), r.integer(3))),
                    s.optionalText(5),
                    s.integers(6),
                    s
                        .records(
                            TaggedRecord.IGNORABLE,
                            f -> Map.entry(f.integer(1), RecordedField.read(f)))
                        .stream()
                        .collect(
                            Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue)))),
        in.optionalRecord(20, d -> new Distribution(d.integer(1))),
        in.optionalRecord(30, PartitionKey::read),
        in.optionalRecord(31, PartitionBound::read),
        Objects.requireNonNullElse(in.optionalRecord(32, Ancestry::read), Ancestry.NONE),
        null);
  }

  static void writeSpace(Writer out, Space space) {
    out.id(1, space.id())
        .number(2, space.engine().code())
        .flag(3, space.columnar())
        .flag(4, space.banded());
  }

  static Space readSpace(Reader in) {
    return new Space(in.integer(1), TableEngine.ofCode(in.integer(2)), in.flag(3), in.flag(4));
  }

  private static void writeColumn(Writer out, Column column) {
    out.text(1, column.name())
        .type(2, column.type())
        .flag(3, column.notNull())
        .text(4, column.defaultSql())
        .flag(5, column.autoIncrement())
        .number(6, column.slot())
        .text(7, column.missing())
        .text(8, column.notNullName())
        .choice(9, column.generation(), Column.Generation.NONE)
        .text(10, column.generatedSql())
        .id(11, column.sequenceId());
  }

  private static Column readColumn(Reader in) {
    return new Column(
        in.text(1),
        in.type(2),
        in.flag(3),
        in.optionalText(4),
        in.flag(5),
        in.integer(6),
        in.optionalText(7),
        in.optionalText(8),
        in.choice(9, Column.Generation.NONE),
        in.optionalText(10),
        in.integer(11));
  }

  private static void writeIndex(Writer out, Index index) {
    IndexShape shape = index.shape();
    out.id(1, index.id())
        .text(2, index.name())
        .record(3, index.space(), TableCodec::writeSpace)
        .text(4, index.kind())
        .choice(5, index.role(), Index.Role.PLAIN)
        .records(
            6,
            IntStream.range(0, index.columns().size()).boxed().toList(),
            (part, i) ->
                part.number(1, index.columns().get(i))
                    .flag(2, index.descending().get(i))
                    .flag(3, shape.nullsLow().contains(i))
                    .record(
                        4,
                        shape.expressions().get(i),
                        (o, e) -> o.text(1, e.sql()).type(2, e.type()))
                    .text(5, shape.classes().get(i)))
        .records(
            7,
            new TreeMap<>(index.options()).entrySet(),
            (o, e) -> o.text(1, e.getKey()).text(2, e.getValue()))
        .flag(8, !index.ready())
        .flag(9, shape.nullsNotDistinct())
        .numbers(10, shape.included())
        .text(11, shape.predicate())
        .choice(12, index.origin(), Index.Origin.UNKNOWN)
        .choice(13, index.deferral(), Deferral.NOT_DEFERRABLE)
        .text(14, shape.method())
        .record(
            30,
            shape.exclusion(),
            (o, e) -> o.text(1, String.join(" ", e.operators())).numbers(2, e.declared()))
        .flag(31, index.isOutdated());
  }

  private static Index readIndex(Reader in) {
    List<Integer> columns = new ArrayList<>();
    List<Boolean> descending = new ArrayList<>();
    Set<Integer> nullsLow = new HashSet<>();
    Map<Integer, IndexShape.Expression> expressions = new HashMap<>();
    Map<Integer, String> classes = new HashMap<>();
    for (Part part : in.records(6, TableCodec::readPart)) {
      if (part.operatorClass() != null) {
        classes.put(columns.size(), part.operatorClass());
      }
      if (part.nullsLow()) {
        nullsLow.add(columns.size());
      }
      if (part.computed() != null) {
        expressions.put(columns.size(), part.computed());
      }
      columns.add(part.column());
      descending.add(part.descending());
    }
    return new Index(
        in.integer(1),
        in.text(2),
        in.record(3, TableCodec::readSpace),
        in.text(4),
        in.choice(5, Index.Role.PLAIN),
        List.copyOf(columns),
        List.copyOf(descending),
        in.records(7, e -> Map.entry(e.text(1), e.text(2))).stream()
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue)),
        !in.flag(8),
        new IndexShape(
            expressions,
            nullsLow,
            in.flag(9),
            in.integers(10),
            in.optionalText(11),
            in.optionalText(14),
            classes,
            in.optionalRecord(
                30, e -> new Exclusion(List.of(e.text(1).split(" ", -1)), e.integers(2)))),
        in.choice(12, Index.Origin.UNKNOWN),
        in.choice(13, Deferral.NOT_DEFERRABLE),
        in.flag(31));
  }

  private static Part readPart(Reader in) {
    return new Part(
        in.integer(1),
        in.flag(2),
        in.flag(3),
        in.optionalRecord(4, e -> new IndexShape.Expression(e.text(1), e.type(2))),
        in.optionalText(5));
  }

  private static void writeForeignKey(Writer out, ForeignKey key) {
    out.text(1, key.name())
        .numbers(2, key.columns())
        .id(3, key.parentId())
        .id(4, key.parentIndexId())
        .choice(5, key.onDelete(), ForeignKey.Action.NO_ACTION)
        .choice(6, key.onUpdate(), ForeignKey.Action.NO_ACTION)
        .flag(7, key.matchFull())
        .numbers(8, key.resetOnDelete())
        .choice(9, key.deferral(), Deferral.NOT_DEFERRABLE)
        .choice(10, key.validity(), Validity.VALID)
        .numbers(11, key.order());
  }

  private static ForeignKey readForeignKey(Reader in) {
    return new ForeignKey(
        in.text(1),
        in.integers(2),
        in.integer(3),
        in.integer(4),
        in.choice(5, ForeignKey.Action.NO_ACTION),
        in.choice(6, ForeignKey.Action.NO_ACTION),
        in.flag(7),
        in.integers(8),
        in.choice(9, Deferral.NOT_DEFERRABLE),
        in.choice(10, Validity.VALID),
        in.integers(11));
  }
}
