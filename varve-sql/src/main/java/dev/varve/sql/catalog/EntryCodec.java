package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.StoredQuery.Binding;
import dev.varve.sql.catalog.StoredQuery.BoundColumn;
import dev.varve.sql.catalog.StoredQuery.Form;
import dev.varve.sql.catalog.StoredQuery.Mention;
import dev.varve.sql.catalog.TaggedRecord.Reader;
import dev.varve.sql.catalog.TaggedRecord.Writer;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The stored form of an entry, described in `docs/format/sql.md`.
public final class EntryCodec {

  private static final int HINTS = TaggedRecord.IGNORABLE + 1;

  /// Has the form of [#decode].
  public interface Decoder {
    /// Decodes one record.
    Entry decode(byte[] record, LongFunction<@Nullable SqlType> types);
  }

  private EntryCodec() {}

  /// Encodes an entry.
  public static byte[] encode(Entry entry) {
    return encode(entry, null);
  }

  static byte[] encode(Entry entry, @Nullable IntUnaryOperator ids) {
    return TaggedRecord.encode(
        ids,
        out ->
            out.choice(1, entry.definition().kind(), EntryKind.TABLE)
                .record(2, entry.definition(), EntryCodec::writeDefinition)
                .id(3, entry.namespace())
                .record(
                    4,
                    entry.grants().equals(Grants.NONE) ? null : entry.grants(),
                    (o, grants) -> grants.write(o))
                .records(
                    5,
                    entry.comments().entrySet(),
                    (o, comment) -> o.text(1, comment.getKey()).text(2, comment.getValue()))
                .records(6, entry.references(), EntryCodec::writeQuery)
                .texts(7, names(entry.flags()))
                .record(8, entry.source(), EntryCodec::writeQuery)
                .record(
                    HINTS,
                    entry.hints().equals(Hints.NONE) ? null : entry.hints(),
                    (o, hints) -> hints.write(o)));
  }

  /// Decodes all entries, given by id. One that defines a type is decoded before its users.
  public static Collection<Entry> decodeAll(Map<Integer, byte[]> records, Decoder decoder) {
    Map<Integer, Entry> decoded = new TreeMap<>();
    records.keySet().forEach(id -> decode(id, records, decoder, decoded, new HashSet<>()));
    return decoded.values();
  }

  private static @Nullable Entry decode(
      int id,
      Map<Integer, byte[]> records,
      Decoder decoder,
      Map<Integer, Entry> decoded,
      Set<Integer> started) {
    byte[] bytes = records.get(id);
    if (bytes != null && !decoded.containsKey(id) && started.add(id)) {
      decoded.put(
          id,
          decoder.decode(
              bytes,
              oid ->
                  UserTypes.find(oid, other -> decode(other, records, decoder, decoded, started))));
    }
    return decoded.get(id);
  }

  /// Decodes an entry.
  ///
  /// @param types finds a user-defined type by its object identifier
  public static Entry decode(byte[] bytes, LongFunction<@Nullable SqlType> types) {
    return TaggedRecord.decode(
        bytes,
        types,
        in -> {
          EntryKind kind = in.choice(1, EntryKind.TABLE);
          return new Entry(
                  in.record(2, definition -> readDefinition(kind, definition)),
                  in.integer(3),
                  requireNonNullElse(in.optionalRecord(4, Grants::read), Grants.NONE),
                  map(in.records(5, comment -> Map.entry(comment.text(1), comment.text(2)))),
                  in.records(6, EntryCodec::readQuery),
                  constants(in, 7, Entry.Flag.class),
                  in.optionalRecord(8, EntryCodec::readQuery))
              .with(requireNonNullElse(in.optionalRecord(HINTS, Hints::read), Hints.NONE));
        });
  }

  /// Decodes an entry if it is a role, or else returns null.
  public static @Nullable Role decodeRole(byte[] bytes) {
    return TaggedRecord.decode(
        bytes,
        in -> {
          Role role =
              EntryKind.ROLE.name().equals(in.optionalText(1)) ? in.record(2, Role::read) : null;
          in.skipRest();
          return role;
        });
  }

  private static void writeDefinition(Writer out, Definition definition) {
    switch (definition) {
      case Table table -> TableCodec.write(out, table);
      case DatabaseSettings settings -> settings.write(out);
      case Role role -> role.write(out);
      case Publication publication -> publication.write(out);
      case PublicationMember member -> member.write(out);
      case Subscription subscription -> subscription.write(out);
      case Policy policy -> policy.write(out);
      case Sequence sequence -> sequence.write(out);
      case Routine routine -> RoutineCodec.write(out, routine);
      case Trigger trigger -> RoutineCodec.write(out, trigger);
      case UserCollation user ->
          out.record(1, user.collation(), UserCollation::write).text(2, user.provider());
      case EventTrigger trigger -> trigger.write(out);
      case UserOperator operator -> operator.write(out);
      case UserCast cast -> cast.write(out);
      case SearchConfiguration configuration -> configuration.write(out);
      case InstalledExtension extension ->
          out.id(1, extension.id())
              .text(2, extension.name())
              .database(3, extension.database())
              .records(TaggedRecord.IGNORABLE, extension.members(), (o, id) -> o.id(1, id));
      case Namespace namespace ->
          out.id(1, namespace.id()).text(2, namespace.name()).database(3, namespace.database());
      case View view ->
          out.id(1, view.id())
              .text(2, view.name())
              .records(3, view.columns(), EntryCodec::writeColumn)
              .record(4, view.query(), EntryCodec::writeQuery)
              .flag(5, view.securityBarrier())
              .flag(6, view.securityInvoker())
              .choice(7, view.checkOption(), View.CheckOption.NONE);
      case Enumeration type ->
          out.id(1, type.id())
              .text(2, type.name())
              .records(
                  3,
                  type.labels().values(),
                  (o, value) -> o.text(1, value.label()).text(2, value.rank().toPlainString()));
      case UserRange type ->
          out.id(1, type.id())
              .text(2, type.name())
              .type(3, type.element())
              .flag(4, type.multi())
              .id(5, type.partnerId())
              .text(6, type.partnerName());
      case Composite type ->
          out.id(1, type.id())
              .text(2, type.name())
              .records(3, type.columns(), EntryCodec::writeColumn)
              .number(4, type.slots());
      case Domain type ->
          out.id(1, type.id())
              .text(2, type.name())
              .type(3, type.base())
              .text(4, type.notNull())
              .text(5, type.defaultSql())
              .records(
                  6,
                  type.checks(),
                  (o, c) ->
                      o.text(1, c.name()).text(2, c.sql()).choice(3, c.validity(), Validity.VALID));
      default -> throw new IllegalArgumentException("no encoding for " + definition.kind());
    }
  }

  private static Definition readDefinition(EntryKind kind, Reader in) {
    return switch (kind) {
      case TABLE -> TableCodec.read(in);
      case DATABASE -> DatabaseSettings.read(in);
      case ROLE -> Role.read(in);
      case EVENT_TRIGGER -> EventTrigger.read(in);
      case OPERATOR -> UserOperator.read(in);
      case CAST -> UserCast.read(in);
      case TEXT_SEARCH_CONFIGURATION -> SearchConfiguration.read(in);
      case PUBLICATION -> Publication.read(in);
      case PUBLICATION_MEMBER -> PublicationMember.read(in);
      case SUBSCRIPTION -> Subscription.read(in);
      case POLICY -> Policy.read(in);
      case SEQUENCE -> Sequence.read(in);
      case ROUTINE -> RoutineCodec.readRoutine(in);
      case TRIGGER -> RoutineCodec.readTrigger(in);
      case COLLATION -> new UserCollation(in.record(1, UserCollation::read), in.text(2));
      case EXTENSION ->
          new InstalledExtension(
              in.integer(1),
              in.text(2),
              DatabaseSettings.readId(in, 3),
              in.records(TaggedRecord.IGNORABLE, member -> member.integer(1)));
      case SCHEMA -> new Namespace(in.integer(1), in.text(2), DatabaseSettings.readId(in, 3));
      case VIEW ->
          new View(
              in.integer(1),
              in.text(2),
              in.records(3, EntryCodec::readColumn),
              in.record(4, EntryCodec::readQuery),
              in.flag(5),
              in.flag(6),
              in.choice(7, View.CheckOption.NONE));
      case ENUM ->
          new Enumeration(
              in.integer(1),
              in.text(2),
              map(in.records(3, label -> Map.entry(label.text(1), new BigDecimal(label.text(2))))));
      case RANGE ->
          new UserRange(
              in.integer(1), in.text(2), in.type(3), in.flag(4), in.integer(5), in.text(6));
      case COMPOSITE ->
          new Composite(
              in.integer(1), in.text(2), in.records(3, EntryCodec::readColumn), in.integer(4));
      case DOMAIN ->
          new Domain(
              in.integer(1),
              in.text(2),
              in.type(3),
              in.optionalText(4),
              in.optionalText(5),
              in.records(6, c -> new Check(c.text(1), c.text(2), c.choice(3, Validity.VALID))));
      case MATERIALIZED_VIEW -> throw unknown(kind.name());
    };
  }

  private static void writeColumn(Writer out, Column column) {
    out.text(1, column.name())
        .type(2, column.type())
        .text(4, column.defaultSql())
        .number(6, column.slot());
  }

  private static Column readColumn(Reader in) {
    return new Column(in.text(1), in.type(2), in.integer(6)).withDefault(in.optionalText(4));
  }

  static void writeQuery(Writer out, StoredQuery query) {
    out.text(1, query.sql())
        .records(2, query.bindings(), EntryCodec::writeBinding)
        .flag(3, !query.exact());
  }

  static StoredQuery readQuery(Reader in) {
    return new StoredQuery(in.text(1), in.records(2, EntryCodec::readBinding), !in.flag(3));
  }

  private static void writeBinding(Writer out, Binding binding) {
    out.flag(1, binding.type())
        .text(2, binding.schema())
        .text(3, binding.name())
        .id(4, binding.id())
        .records(
            5,
            binding.columns(),
            (o, c) -> o.text(1, c.name()).number(2, c.slot()).flag(3, c.used()))
        .records(
            6,
            binding.mentions(),
            (o, m) -> o.number(1, m.position()).choice(2, m.form(), Form.TABLE));
  }

  private static Binding readBinding(Reader in) {
    return new Binding(
        in.flag(1),
        in.optionalText(2),
        in.text(3),
        in.integer(4),
        in.records(5, c -> new BoundColumn(c.text(1), c.integer(2), c.flag(3))),
        in.records(6, m -> new Mention(m.integer(1), m.choice(2, Form.TABLE))));
  }

  static List<String> names(Collection<? extends Enum<?>> constants) {
    return constants.stream().map(Enum::name).sorted().toList();
  }

  static <E extends Enum<E>> Set<E> constants(Reader in, int tag, Class<E> type) {
    Set<E> constants = new TreeSet<>();
    for (String name : in.texts(tag)) {
      try {
        constants.add(Enum.valueOf(type, name));
      } catch (IllegalArgumentException _) {
        throw unknown(name);
      }
    }
    return constants;
  }

  static <K extends Comparable<K>, V> Map<K, V> map(List<Map.Entry<K, V>> pairs) {
    Map<K, V> map = new TreeMap<>();
    pairs.forEach(pair -> map.put(pair.getKey(), pair.getValue()));
    return map;
  }

  private static SqlException unknown(String constant) {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED,
        "a catalog record has " + constant + ", which this release does not know; upgrade Varve");
  }
}
