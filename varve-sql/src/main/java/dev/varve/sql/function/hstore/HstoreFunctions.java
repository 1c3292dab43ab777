package dev.varve.sql.function.hstore;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.hstore.Hstore;
import dev.varve.sql.type.hstore.HstoreText;
import dev.varve.sql.type.hstore.HstoreType;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The functions and operators of `hstore`.
final class HstoreFunctions {
  private static final long ELEMENT_BYTES = 48;

  private HstoreFunctions() {}

  static void addTo(Builtins f) {
    addConstructors(f);
    addTests(f);
    addChanges(f);
    addConversions(f);
    f.add("-> [] fetchval(hstore, text) text", a -> pairs(a, 0).get(a.text(1)));
    f.add("-> slice_array(hstore, text[]) text[]", HstoreFunctions::lookUp);
  }

  private static void addConstructors(Builtins f) {
    // As a call of a type's name, this reads text.
    f.add("hstore(hstore) hstore", a -> a.get(0));
    f.add("hstore(text[]) hstore", a -> HstoreType.fromArray(a.array(0), a.context()));
    f.add("hstore(record) hstore", HstoreFunctions::fromRow, ACCEPTS_NULL);
    f.add(
        "hstore tconvert(text, text) hstore",
        a ->
            a.values()[0] instanceof String key
                ? builder(a).put(key, (String) a.values()[1]).build()
                : null,
        ACCEPTS_NULL);
    f.add("hstore(text[], text[]) hstore", HstoreFunctions::zip, ACCEPTS_NULL);
  }

  private static void addTests(Builtins f) {
    f.add("? exist isexists(hstore, text) bool", a -> pairs(a, 0).find(a.text(1)) >= 0);
    f.add("defined isdefined(hstore, text) bool", a -> pairs(a, 0).get(a.text(1)) != null);
    f.add("?| exists_any(hstore, text[]) bool", a -> positions(a).anyMatch(i -> i >= 0));
    f.add("?& exists_all(hstore, text[]) bool", a -> positions(a).allMatch(i -> i >= 0));
    f.add("@> hs_contains(hstore, hstore) bool", a -> contains(pairs(a, 0), pairs(a, 1)));
    f.add("<@ hs_contained(hstore, hstore) bool", a -> contains(pairs(a, 1), pairs(a, 0)));
    f.add("hstore_cmp(hstore, hstore) int", a -> (long) Integer.signum(order(a)));
    f.add("hstore_eq(hstore, hstore) bool", a -> order(a) == 0);
    f.add("hstore_ne(hstore, hstore) bool", a -> order(a) != 0);
    f.add("#<# hstore_lt(hstore, hstore) bool", a -> order(a) < 0);
    f.add("#<=# hstore_le(hstore, hstore) bool", a -> order(a) <= 0);
    f.add("#># hstore_gt(hstore, hstore) bool", a -> order(a) > 0);
    f.add("#>=# hstore_ge(hstore, hstore) bool", a -> order(a) >= 0);
  }

  private static void addChanges(Builtins f) {
    f.add(
        "|| hs_concat(hstore, hstore) hstore",
        a -> builder(a).copyAll(pairs(a, 1)).copyAll(pairs(a, 0)).build());
    f.add(
        "- delete(hstore, text) hstore",
        a -> {
          int removed = pairs(a, 0).find(a.text(1));
          return keep(a, i -> i != removed);
        });
    f.add("- delete(hstore, text[]) hstore", a -> keep(a, listed(a).negate()));
    f.add(
        "- delete(hstore, hstore) hstore", a -> keep(a, i -> !pairs(a, 1).hasPair(pairs(a, 0), i)));
    f.add("slice(hstore, text[]) hstore", a -> keep(a, listed(a)));
    f.add("[]=(hstore, text[], text) hstore", HstoreFunctions::assign, ACCEPTS_NULL);
    f.add("#= populate_record(any, hstore) any", HstoreFunctions::populate, ACCEPTS_NULL);
  }

  private static void addConversions(Builtins f) {
    f.add("akeys(hstore) text[]", a -> array(a, 1, pairs(a, 0)::key));
    f.add("avals(hstore) text[]", a -> array(a, 1, pairs(a, 0)::value));
    f.add("%% hstore_to_array(hstore) text[]", HstoreFunctions::flatten);
    f.add("%# hstore_to_matrix(hstore) text[]", HstoreFunctions::matrix);
    f.add("skeys(hstore) text", TableFunction.values(a -> each(a, pairs(a, 0)::key)));
    f.add("svals(hstore) text", TableFunction.values(a -> each(a, pairs(a, 0)::value)));
    f.add(
        "each(hstore) record",
        TableFunction.rows(
            "key text, value text",
            a -> each(a, i -> new @Nullable Object[] {pairs(a, 0).key(i), pairs(a, 0).value(i)})));
    for (String type : List.of("json", "jsonb")) {
      f.add("hstore_to_" + type + "(hstore) " + type, a -> json(a, false));
      f.add("hstore_to_" + type + "_loose(hstore) " + type, a -> json(a, true));
    }
  }

  private static Hstore pairs(Arguments a, int index) {
    return (Hstore) a.get(index);
  }

  private static Hstore.Builder builder(Arguments a) {
    return new Hstore.Builder(a.context());
  }

  private static int order(Arguments a) {
    return pairs(a, 0).compareTo(pairs(a, 1));
  }

  private static boolean contains(Hstore whole, Hstore part) {
    return IntStream.range(0, part.size()).allMatch(i -> whole.hasPair(part, i));
  }

  /// Returns the position of each key of the second argument that is not null, or -1.
  private static IntStream positions(Arguments a) {
    return a.array(1).elements().stream()
        .filter(Objects::nonNull)
        .mapToInt(key -> pairs(a, 0).find((String) key));
  }

  private static IntPredicate listed(Arguments a) {
    BitSet listed = new BitSet();
    positions(a).filter(i -> i >= 0).forEach(listed::set);
    return listed::get;
  }

  private static Hstore keep(Arguments a, IntPredicate wanted) {
    Hstore.Builder kept = builder(a);
    IntStream.range(0, pairs(a, 0).size()).filter(wanted).forEach(i -> kept.copy(pairs(a, 0), i));
    return kept.build();
  }

  private static ArrayValue lookUp(Arguments a) {
    ArrayValue keys = a.array(1);
    @Nullable Object[] values = new Object[keys.size()];
    long size = 0;
    for (int i = 0; i < values.length; i++) {
      String value = keys.get(i) instanceof String key ? pairs(a, 0).get(key) : null;
      size += value == null ? 0 : value.length();
      Builtins.checkSize(a, size);
      values[i] = value;
    }
    return keys.with(a.resultType(), values);
  }

  private static @Nullable Hstore zip(Arguments a) {
    if (!(a.values()[0] instanceof ArrayValue keys)) {
      return null;
    }
    ArrayValue values = (ArrayValue) a.values()[1];
    if (keys.dimensions() > 1
        || (values != null
            && !(Arrays.equals(keys.lengths(), values.lengths())
                && Arrays.equals(keys.lowerBounds(), values.lowerBounds())))) {
      throw new SqlException(
          SqlState.ARRAY_SUBSCRIPT_ERROR, "the arrays must have one dimension and the same bounds");
    }
    Hstore.Builder pairs = builder(a);
    for (int i = 0; i < keys.size(); i++) {
      pairs.put((String) keys.get(i), values == null ? null : (String) values.get(i));
    }
    return pairs.build();
  }

  private static Hstore assign(Arguments a) {
    Hstore.Builder pairs = builder(a).put((String) a.array(1).get(0), (String) a.values()[2]);
    return (a.values()[0] instanceof Hstore old ? pairs.copyAll(old) : pairs).build();
  }

  /// Returns the type of the first argument, which can be a null row.
  private static RowType rowType(Arguments a) {
    if (a.values()[0] instanceof RowValue row) {
      return row.definition();
    }
    if (a.types().getFirst().definition() instanceof RowType type) {
      return type;
    }
    throw new SqlException(SqlState.DATATYPE_MISMATCH, "the first argument must be a row");
  }

  private static Hstore fromRow(Arguments a) {
    List<RowType.Field> fields = rowType(a).fields();
    Hstore.Builder pairs = builder(a);
    for (int i = 0; i < fields.size(); i++) {
      Object value = a.values()[0] instanceof RowValue row ? row.fields()[i] : null;
      pairs.put(
          fields.get(i).name(),
          value == null ? null : Values.output(value, fields.get(i).type(), a.context()));
    }
    return pairs.build();
  }

  private static @Nullable Object populate(Arguments a) {
    RowType type = rowType(a);
    if (!(a.values()[1] instanceof Hstore pairs)) {
      return a.values()[0];
    }
    RowValue old = (RowValue) a.values()[0];
    @Nullable Object[] values = new Object[type.fields().size()];
    for (int i = 0; i < values.length; i++) {
      RowType.Field field = type.fields().get(i);
      values[i] =
          old != null && pairs.find(field.name()) < 0
              ? old.fields()[i]
              : Casts.assign(pairs.get(field.name()), field.type(), a.context());
    }
    return Casts.assign(new RowValue(type, values), a.resultType(), a.context());
  }

  private static ArrayValue array(Arguments a, int perPair, IntFunction<@Nullable String> element) {
    int count = ArrayValue.checkCount((long) perPair * pairs(a, 0).size());
    a.context().chargeScratch(ELEMENT_BYTES * count + Values.size(a.get(0)));
    @Nullable Object[] elements = new Object[count];
    for (int i = 0; i < count; i++) {
      elements[i] = element.apply(i);
    }
    return ArrayValue.of(SqlType.TEXT, elements);
  }

  private static ArrayValue flatten(Arguments a) {
    return array(a, 2, i -> i % 2 == 0 ? pairs(a, 0).key(i / 2) : pairs(a, 0).value(i / 2));
  }

  private static ArrayValue matrix(Arguments a) {
    ArrayValue flat = flatten(a);
    return flat.size() == 0
        ? flat
        : new ArrayValue(
            flat.type(),
            new int[] {flat.size() / 2, 2},
            new int[] {1, 1},
            flat.elements().toArray());
  }

  private static Iterator<?> each(Arguments a, IntFunction<@Nullable Object> row) {
    return IntStream.range(0, pairs(a, 0).size()).mapToObj(row).iterator();
  }

  private static Object json(Arguments a, boolean loose) {
    String text = HstoreText.json(pairs(a, 0), loose, a.context());
    Builtins.checkSize(a, text.length());
    return Casts.parse(text, a.resultType(), a.context());
  }
}
