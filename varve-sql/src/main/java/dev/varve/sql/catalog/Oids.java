package dev.varve.sql.catalog;

import java.math.BigDecimal;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// The object identifiers by which PostgreSQL's clients know entries and their parts. They follow
/// from the ids, so they need no storage and lead back to their entry.
public final class Oids {
  /// The least identifier of a user's object.
  public static final long FIRST = 16_384;

  /// The identifier of the main database.
  private static final long DATABASE = 1;

  /// The identifiers of each id: the entry, an index, a type and its array type.
  private static final int STRIDE = 4;

  /// Each id has a block of identifiers for its parts, which have no ids of their own.
  static final int PARTS = 256;

  private static final long FIRST_PART = 1L << 30;

  /// The parts that do not fit into a block have hashes from here on.
  private static final long FIRST_HASH = 1L << 31;

  private static final long PUBLIC = 2200;
  private static final long PG_CATALOG = 11;
  private static final long INFORMATION_SCHEMA = 12;

  private Oids() {}

  /// Returns the identifier of a schema, a relation or another entry that is not a type.
  public static long of(int id) {
    if (id == DatabaseSettings.ID) {
      return DATABASE;
    }
    if (id == Namespace.PUBLIC.id()) {
      return PUBLIC;
    }
    if (id == Namespace.PG_CATALOG.id()) {
      return PG_CATALOG;
    }
    return id == Namespace.INFORMATION_SCHEMA.id()
        ? INFORMATION_SCHEMA
        : FIRST + (long) STRIDE * id;
  }

  /// Returns the identifier of an index.
  public static long of(Index index) {
    return of(index.id()) + 1;
  }

  /// Returns the identifier that an entry, or a system table, has in its [catalog][#catalogOf].
  public static long of(Entry entry) {
    if (entry.definition() instanceof Table table && table.isVirtual()) {
      return SystemTable.of(table).oid();
    }
    return entry.kind().isDeclaredType() ? ofType(entry.id()) : of(entry.id());
  }

  /// Returns the system table that lists the entries of a kind, or null if none does.
  public static @Nullable String catalogOf(EntryKind kind) {
    return switch (kind) {
      case SCHEMA -> "pg_namespace";
      case COLLATION -> "pg_collation";
      case ROUTINE -> "pg_proc";
      case TRIGGER -> "pg_trigger";
      case EVENT_TRIGGER -> "pg_event_trigger";
      case PUBLICATION -> "pg_publication";
      case SUBSCRIPTION -> "pg_subscription";
      case POLICY -> "pg_policy";
      case OPERATOR -> "pg_operator";
      case CAST -> "pg_cast";
      case TEXT_SEARCH_CONFIGURATION -> "pg_ts_config";
      case TABLE, VIEW, MATERIALIZED_VIEW, SEQUENCE -> "pg_class";
      case ENUM, RANGE, COMPOSITE, DOMAIN -> "pg_type";
      default -> null;
    };
  }

  /// Returns the identifier of a type, or of a relation's row type. The next one is its array's.
  public static long ofType(int id) {
    return of(id) + 2;
  }

  /// Returns the identifier of a column's row in `pg_attrdef`.
  public static long ofDefault(int id, Column column) {
    return ofPart(id, column.slot() < PARTS / 4 ? 2 * column.slot() : -1, "d" + column.slot());
  }

  static long ofNotNull(int id, int slot) {
    return ofPart(id, slot < PARTS / 4 ? 2 * slot + 1 : -1, "n" + slot);
  }

  /// Returns the identifier of a view's row in `pg_rewrite`.
  public static long ofRule(int id) {
    return ofPart(id, PARTS / 2, "r");
  }

  static long ofConstraint(Index index) {
    return ofPart(index.id(), PARTS / 2, "i");
  }

  /// Returns identifiers for the labels of an enum, in their order.
  public static long[] ofLabels(Enumeration type) {
    return ofNamed(
        type.id(), type.ranks().values().stream().map(BigDecimal::toString).toList(), 0, PARTS);
  }

  /// Places names in a range of an id's block by their hashes, so that a new one moves no other.
  static long[] ofNamed(int id, List<String> names, int from, int to) {
    long[] oids = new long[names.size()];
    BitSet taken = new BitSet();
    for (int i = 0; i < oids.length; i++) {
      int place = taken.nextClearBit(Math.floorMod(names.get(i).hashCode(), to - from));
      place = place < to - from ? place : taken.nextClearBit(0);
      taken.set(place);
      oids[i] = ofPart(id, place < to - from ? from + place : -1, names.get(i));
    }
    return oids;
  }

  /// @param place the position in the id's block, or -1
  private static long ofPart(int id, int place, String name) {
    long oid = FIRST_PART + (long) PARTS * id + place;
    long hash = ((long) id << Integer.SIZE ^ name.hashCode()) * 0x9e3779b97f4a7c15L;
    return place >= 0 && oid < FIRST_HASH ? oid : FIRST_HASH + (hash >>> 33);
  }

  /// Returns the id of the schema, relation, index or type with an identifier, or 0.
  public static int id(long oid) {
    if (oid == PUBLIC || oid == PG_CATALOG || oid == INFORMATION_SCHEMA) {
      return (oid == PUBLIC
              ? Namespace.PUBLIC
              : oid == PG_CATALOG ? Namespace.PG_CATALOG : Namespace.INFORMATION_SCHEMA)
          .id();
    }
    return oid < FIRST || oid >= FIRST_PART ? 0 : (int) ((oid - FIRST) / STRIDE);
  }

  /// Returns the identifier that an object has once its id is replaced.
  static long renumbered(long oid, IntUnaryOperator ids) {
    int id = id(oid);
    return id == 0 ? oid : oid - of(id) + of(ids.applyAsInt(id));
  }

  /// Returns the visible entries to which an object with this identifier can belong. That is at
  /// most one, unless the identifier is a hash.
  public static List<Entry> owners(Schema schema, long oid) {
    if (oid >= FIRST_HASH) {
      return schema.entries();
    }
    int id = oid < FIRST_PART ? id(oid) : (int) ((oid - FIRST_PART) / PARTS);
    Entry entry = id == 0 ? null : schema.catalog().findOwner(id);
    return entry != null && schema.isVisible(entry) ? List.of(entry) : List.of();
  }

  /// Returns a column's number in `pg_attribute`. It does not change when another is dropped.
  public static int attnum(Definition relation, int position) {
    // The slots of a view follow the names of its columns when it is replaced.
    return (relation instanceof View ? position : relation.columns().get(position).slot()) + 1;
  }

  /// Returns the position of the column with a number, or -1.
  public static int position(Definition relation, long attnum) {
    for (int i = 0; i < relation.columns().size(); i++) {
      if (attnum(relation, i) == attnum) {
        return i;
      }
    }
    return -1;
  }
}
