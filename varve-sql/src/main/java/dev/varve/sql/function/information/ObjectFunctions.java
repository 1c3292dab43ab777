package dev.varve.sql.function.information;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.CatalogNames;
import dev.varve.sql.function.DropEvent;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.type.NameType;
import dev.varve.sql.type.ObjectIdType;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Functions on the objects of any system table.
final class ObjectFunctions {
  /// A system table whose objects are in schemas.
  ///
  /// @param word its part of the name `pg_*_is_visible`
  /// @param prefix the start of its columns' names
  /// @param signature the columns that distinguish objects of one name
  private record Listing(
      String word, String table, String prefix, String noun, List<String> signature) {
    Listing(String word, String table, String prefix, String noun, String... signature) {
      this(word, table, prefix, noun, List.of(signature));
    }
  }

  private static final List<Listing> LISTINGS =
      List.of(
          new Listing("function", "pg_proc", "pro", "function", "proargtypes"),
          new Listing("operator", "pg_operator", "opr", "operator", "oprleft", "oprright"),
          new Listing("opclass", "pg_opclass", "opc", "operator class", "opcmethod"),
          new Listing("opfamily", "pg_opfamily", "opf", "operator family", "opfmethod"),
          new Listing("collation", "pg_collation", "coll", "collation"),
          new Listing("conversion", "pg_conversion", "con", "conversion"),
          new Listing("statistics_obj", "pg_statistic_ext", "stx", "statistics object"),
          new Listing("ts_config", "pg_ts_config", "cfg", "text search configuration"),
          new Listing("ts_dict", "pg_ts_dict", "dict", "text search dictionary"),
          new Listing("ts_parser", "pg_ts_parser", "prs", "text search parser"),
          new Listing("ts_template", "pg_ts_template", "tmpl", "text search template"));

  private static final Map<String, String> RELATIONS =
      Map.of(
          "r",
          "table",
          "p",
          "table",
          "I",
          "index",
          "i",
          "index",
          "S",
          "sequence",
          "v",
          "view",
          "m",
          "materialized view",
          "c",
          "composite type");

  private static final long UTF8 = 6;

  private ObjectFunctions() {}

  static void addTo(Builtins table) {
    DropEvent.addTo(table);
    for (Listing listing : LISTINGS) {
      table.add(
          "pg_" + listing.word + "_is_visible(bigint) boolean", a -> isVisible(a, listing), STABLE);
    }
    table.add(
        "pg_describe_object(bigint, bigint, bigint) text",
        a -> describe(a.context(), catalog(a), a.integer(1), a.integer(2)),
        STABLE);
    table.add(
        "pg_options_to_table(text[]) text",
        TableFunction.rows("option_name text, option_value text", ObjectFunctions::options));
    table.add(
        "pg_available_extensions() text",
        TableFunction.rows(
            "name name, default_version text, comment text",
            _ ->
                Stream.of(ExtensionKind.values())
                    .map(kind -> new Object[] {kind.sqlName(), kind.version(), kind.description()})
                    .iterator()));
    table.add("oidvectortypes(oidvector) text", ObjectFunctions::typeNames, STABLE);
    table.add("pg_tablespace_location(bigint) text", _ -> "");
    table.add(
        "pg_char_to_encoding(text) integer", a -> a.text(0).matches("(?i)utf-?8") ? UTF8 : -1L);
  }

  private static @Nullable SystemRow row(FunctionContext context, String table, long oid) {
    return context.findSystemRows(table, "oid", oid).stream().findAny().orElse(null);
  }

  private static @Nullable Object isVisible(Arguments a, Listing listing) {
    SystemRow own = row(a.context(), listing.table, a.integer(0));
    if (own == null) {
      return null;
    }
    String home = listing.prefix + "namespace";
    List<Long> path =
        a.context().schema().searchedSchemas(true).stream()
            .filter(schema -> !schema.isTemporary())
            .map(schema -> Oids.of(schema.id()))
            .toList();
    int place = path.indexOf(own.get(home));
    // Searching by name reads the whole table, so skip it if only pg_catalog comes first.
    if (place <= 0 || (place == 1 && path.getFirst() == Oids.of(Namespace.PG_CATALOG.id()))) {
      return place >= 0;
    }
    String name = listing.prefix + "name";
    return a.context().findSystemRows(listing.table, name, requireNonNull(own.get(name))).stream()
        .filter(other -> path.subList(0, place).contains(other.get(home)))
        .noneMatch(
            other ->
                listing.signature.stream().allMatch(c -> Objects.equals(other.get(c), own.get(c))));
  }

  private static String catalog(Arguments a) {
    SystemTable table = SystemTable.find(a.integer(0));
    if (table == null || table.isView() || table.table().columnIndex("oid") < 0) {
      throw Builtins.invalid(a.integer(0) + " is not the identifier of a table that lists objects");
    }
    return table.name();
  }

  private static @Nullable String describe(
      FunctionContext context, String catalog, long oid, long column) {
    SystemRow row = row(context, catalog, oid);
    if (row == null) {
      return null;
    }
    CatalogNames names = new CatalogNames(context.schema());
    return switch (catalog) {
      case "pg_class" -> {
        String relation =
            RELATIONS.get(row.get("relkind")) + " " + names.name(ObjectIdType.REGCLASS, oid);
        yield column == 0
            ? relation
            : context.findSystemRows("pg_attribute", "attrelid", oid).stream()
                .filter(each -> Objects.equals(each.get("attnum"), column))
                .map(each -> "column " + each.get("attname") + " of " + relation)
                .findAny()
                .orElse(null);
      }
      case "pg_type" -> "type " + names.name(ObjectIdType.REGTYPE, oid);
      case "pg_proc" -> "function " + names.name(ObjectIdType.REGPROCEDURE, oid);
      case "pg_operator" -> "operator " + names.name(ObjectIdType.REGOPERATOR, oid);
      case "pg_namespace" -> "schema " + row.get("nspname");
      case "pg_attrdef" ->
          "default value for "
              + describe(context, "pg_class", number(row, "adrelid"), number(row, "adnum"));
      case "pg_constraint" -> "constraint " + row.get("conname") + on(context, row, "conrelid");
      case "pg_rewrite" -> "rule " + row.get("rulename") + on(context, row, "ev_class");
      case "pg_trigger" -> "trigger " + row.get("tgname") + on(context, row, "tgrelid");
      case "pg_policy" -> "policy " + row.get("polname") + on(context, row, "polrelid");
      case "pg_am" -> "access method " + row.get("amname");
      case "pg_authid" -> "role " + row.get("rolname");
      default -> {
        String noun =
            LISTINGS.stream()
                .filter(listing -> listing.table.equals(catalog))
                .map(Listing::noun)
                .findAny()
                .orElse(catalog.substring("pg_".length()));
        yield SystemTable.named(catalog).columns().stream()
            .filter(each -> each.type().isSame(NameType.NAME))
            .map(each -> noun + " " + row.get(each.name()))
            .findFirst()
            .orElse(noun + " " + oid);
      }
    };
  }

  private static long number(SystemRow row, String column) {
    return (Long) requireNonNull(row.get(column));
  }

  private static String on(FunctionContext context, SystemRow row, String relation) {
    long oid = number(row, relation);
    return oid == 0 ? "" : " on " + describe(context, "pg_class", oid, 0);
  }

  private static Iterator<?> options(Arguments a) {
    return a.array(0).elements().stream()
        .filter(Objects::nonNull)
        .map(option -> Arrays.copyOf(((String) option).split("=", 2), 2, Object[].class))
        .iterator();
  }

  private static Object typeNames(Arguments a) {
    CatalogNames names = new CatalogNames(a.context().schema());
    return a.array(0).elements().stream()
        .map(oid -> oid == null ? null : names.name(ObjectIdType.REGTYPE, (Long) oid))
        .map(name -> requireNonNullElse(name, "???"))
        .collect(Collectors.joining(", "));
  }
}
