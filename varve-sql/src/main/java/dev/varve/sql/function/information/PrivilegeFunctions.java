package dev.varve.sql.function.information;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.Acl;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRelation;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.RowSecurity;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Securable;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.BuiltinRoutines;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.LargeObjects;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.ObjectId;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.OpaqueType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The functions that report privileges and memberships. Each takes a role and an object by name or
/// by identifier.
final class PrivilegeFunctions {
  private static final Pattern ITEM =
      Pattern.compile("(\"(?:[^\"]|\"\")*+\"|[^=\"]*)=([a-zA-Z*]*)(?:/(.*))?", Pattern.DOTALL);

  /// An object's privileges, and its columns if it has any.
  private record Subject(Function<String, Grants> grants, Securable kind, List<Column> columns) {
    Subject(Grants grants, Securable kind, List<Column> columns) {
      this(_ -> grants, kind, columns);
    }
  }

  private PrivilegeFunctions() {}

  static void addTo(Builtins table) {
    for (Securable kind : EnumSet.complementOf(EnumSet.of(Securable.COLUMN))) {
      add(
          table,
          "has_" + kind.noun().replace(" ", "") + "_privilege",
          "any",
          a -> onObject(a, kind));
    }
    add(table, "has_any_column_privilege", "any", a -> onColumns(a, 2));
    add(table, "has_column_privilege", "any, any", a -> onColumns(a, 3));
    add(table, "pg_has_role", "any", PrivilegeFunctions::hasRole);
    table.add("pg_get_userbyid(bigint) name", a -> name(a, a.integer(0)), STABLE);
    table.add("acldefault(\"char\", oid) aclitem[]", PrivilegeFunctions::initial, STABLE);
    table.add(
        "aclexplode(aclitem[]) text",
        TableFunction.rows(
                "grantor oid, grantee oid, privilege_type text, is_grantable boolean",
                PrivilegeFunctions::explode)
            .estimating(_ -> 10));
    table.add("makeaclitem(oid, oid, text, boolean) aclitem", PrivilegeFunctions::item, STABLE);
    table.add("row_security_active(any) boolean", PrivilegeFunctions::isRestricted, STABLE);
  }

  private static boolean isRestricted(Arguments a) {
    PgRelation relation =
        PgRelation.find(a.context().schema(), oid(a, ObjectIdType.REGCLASS, a.get(0)));
    return relation != null
        && relation.index() == null
        && new RowSecurity(a.context().rights()).restricts(relation.entry());
  }

  private static void add(Builtins table, String name, String object, ScalarFunction.Body body) {
    table.add(name + "(" + object + ", text) boolean", body, STABLE);
    table.add(name + "(any, " + object + ", text) boolean", body, STABLE);
  }

  private static String name(Arguments a, long oid) {
    Role role = a.context().rights().find(oid);
    return role == null ? "unknown (OID=" + oid + ")" : role.name();
  }

  private static long oid(Object value) {
    return value instanceof ObjectId id ? id.oid() : value instanceof Long number ? number : -1;
  }

  private static long oid(Arguments a, ObjectIdType kind, Object value) {
    return value instanceof String text
        ? requireNonNull(a.context().objectNames()).oid(kind, text)
        : oid(value);
  }

  /// An unknown identifier has only what `PUBLIC` has.
  private static String role(Arguments a, Object value) {
    if (value instanceof String name) {
      return name.equals("public") ? Grants.PUBLIC : a.context().rights().require(name).name();
    }
    Role role = a.context().rights().find(oid(value));
    return role == null ? Grants.PUBLIC : role.name();
  }

  /// Returns the first argument if there are more than `others`, or else the current role.
  private static String user(Arguments a, int others) {
    return a.count() > others ? role(a, a.get(0)) : a.context().caller().user();
  }

  private static @Nullable Subject relation(Arguments a, Object value) {
    long oid = oid(a, ObjectIdType.REGCLASS, value);
    SystemTable system = SystemTable.find(oid);
    if (system != null) {
      Grants readable = Grants.NONE.grant(Securable.TABLE, Grants.PUBLIC, Set.of(Privilege.SELECT));
      return new Subject(
          PgRoles.RESTRICTED.contains(system.name()) ? Grants.NONE : readable,
          Securable.TABLE,
          system.table().columns());
    }
    PgRelation relation = PgRelation.find(a.context().schema(), oid);
    return relation == null ? null : subject(a, relation.entry());
  }

  private static Subject subject(Arguments a, Entry entry) {
    return new Subject(
        user -> a.context().rights().grants(user, entry),
        Securable.of(entry.kind()),
        entry.definition().columns());
  }

  private static @Nullable Subject subject(Arguments a, Securable kind, Object value) {
    Schema schema = a.context().schema();
    Subject builtIn = new Subject(Grants.NONE, kind, List.of());
    long oid;
    switch (kind) {
      case TABLE, SEQUENCE, COLUMN -> {
        return relation(a, value);
      }
      case DATABASE -> {
        return value instanceof String name
            ? subject(a, DatabaseSettings.selected(schema.catalog(), name))
            : DatabaseSettings.all(schema.catalog()).stream()
                .filter(each -> Oids.of(each) == oid(value))
                .map(each -> subject(a, each))
                .findFirst()
                .orElse(null);
      }
      case LARGE_OBJECT -> {
        LargeObjects.Header header = a.context().session().largeObjects().find(oid(value));
        return header == null ? null : new Subject(header.grants(), kind, List.of());
      }
      case LANGUAGE, TABLESPACE -> {
        if (value instanceof String name
            && !name.matches(
                kind == Securable.LANGUAGE ? "sql|plpgsql|c|internal" : "pg_default|pg_global")) {
          throw new SqlException(
              SqlState.UNDEFINED_OBJECT, kind.noun() + " " + Names.quote(name) + " does not exist");
        }
        return builtIn;
      }
      case SCHEMA -> {
        oid = value instanceof String name ? Oids.of(schema.namespace(name, -1).id()) : oid(value);
        builtIn =
            new Subject(
                Grants.NONE.grant(kind, Grants.PUBLIC, Set.of(Privilege.USAGE)), kind, List.of());
      }
      case TYPE -> oid = oid(a, ObjectIdType.REGTYPE, value);
      default -> oid = oid(a, ObjectIdType.REGPROCEDURE, value);
    }
    Entry entry = schema.catalog().find(Oids.id(oid));
    if (entry != null && Securable.of(entry.kind()) == kind) {
      return subject(a, entry);
    }
    boolean exists =
        switch (kind) {
          case SCHEMA -> Oids.id(oid) < 0;
          case TYPE -> schema.findType(oid) != null;
          default -> BuiltinRoutines.find(oid) != null;
        };
    return exists ? builtIn : null;
  }

  private static @Nullable Boolean onObject(Arguments a, Securable kind) {
    String user = user(a, 2);
    Subject subject = subject(a, kind, a.get(a.count() - 2));
    if (subject != null && kind == Securable.SEQUENCE && subject.kind != kind) {
      throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "the relation is not a sequence");
    }
    return subject == null ? null : holds(a, user, subject, kind, Acl.EMPTY);
  }

  /// @param others the number of arguments apart from the role; 3 if one is a column
  private static @Nullable Boolean onColumns(Arguments a, int others) {
    String user = user(a, others);
    Subject subject = relation(a, a.get(a.count() - others));
    if (subject == null) {
      return null;
    }
    List<Column> columns = subject.columns;
    if (others == 3) {
      Object wanted = a.get(a.count() - 2);
      PgRelation relation =
          PgRelation.find(
              a.context().schema(), oid(a, ObjectIdType.REGCLASS, a.get(a.count() - 3)));
      long position =
          wanted instanceof String || relation == null
              ? oid(wanted) - 1
              : Oids.position(relation.entry().definition(), oid(wanted));
      columns =
          columns.stream()
              .filter(c -> c.name().equals(wanted) || subject.columns.indexOf(c) == position)
              .toList();
      if (columns.isEmpty() && wanted instanceof String name) {
        throw new SqlException(
            SqlState.UNDEFINED_COLUMN, "column " + Names.quote(name) + " does not exist");
      }
      if (columns.isEmpty() && oid(wanted) >= 0) {
        return null;
      }
    }
    return holds(a, user, subject, Securable.COLUMN, Acl.EMPTY)
        || columns.stream()
            .anyMatch(
                c -> holds(a, user, subject, Securable.COLUMN, subject.grants.apply(user).of(c)));
  }

  /// Returns whether a role has any of the privileges in the last argument.
  private static boolean holds(
      Arguments a, String user, Subject subject, Securable asked, Acl column) {
    Rights rights = a.context().rights();
    Grants grants = subject.grants.apply(user);
    boolean any = false;
    for (String text : words(a)) {
      String bare = text.replaceFirst(" WITH GRANT OPTION$", "");
      Privilege privilege = Privilege.named(bare);
      if (privilege == null || !asked.possible().contains(privilege)) {
        throw unrecognized(text);
      }
      any |=
          bare.equals(text)
              ? rights.allows(user, grants, subject.kind, privilege)
                  || rights.allows(user, grants.with(column), subject.kind, privilege)
              : rights.mayGrant(
                  user, grants, List.of(grants.effective(subject.kind), column), privilege);
    }
    return any;
  }

  private static List<String> words(Arguments a) {
    return Stream.of(a.text(a.count() - 1).toUpperCase(Locale.ROOT).split(",", -1))
        .map(String::strip)
        .toList();
  }

  private static SqlException unrecognized(String privilege) {
    return Builtins.invalid("unrecognized privilege type: " + Names.quote(privilege));
  }

  private static boolean hasRole(Arguments a) {
    Rights rights = a.context().rights();
    String user = user(a, 2);
    if (rights.isSuperuser(user) && !(a.get(a.count() - 2) instanceof String)) {
      return true;
    }
    String group = role(a, a.get(a.count() - 2));
    boolean any = rights.isSuperuser(user);
    for (String text : words(a)) {
      any |=
          switch (text.replaceFirst("^(MEMBER|USAGE|SET) WITH (ADMIN|GRANT) OPTION$", ",")) {
            case "MEMBER" -> rights.groups(user, _ -> true).contains(group);
            case "USAGE" -> rights.actsFor(user, group);
            case "SET" -> rights.maySet(user, group);
            case "," -> rights.adminThrough(user, group) != null;
            default -> throw unrecognized(text);
          };
    }
    return any;
  }

  private static Object initial(Arguments a) {
    Securable kind =
        Stream.of(Securable.values())
            .filter(each -> a.text(0).equals("" + each.letter()))
            .findFirst()
            .orElse(null);
    Acl list =
        kind != null
            ? kind.initial()
            : Acl.EMPTY.grant(Acl.OWNER, Acl.OWNER, Set.of(Privilege.USAGE), false);
    if (kind == null && !a.text(0).matches("[FSp]")) {
      throw Builtins.invalid("unrecognized object type abbreviation: " + a.text(0));
    }
    return ArrayValue.of(
        OpaqueType.ACLITEM,
        PgRoles.texts(Grants.NONE.withOwner(name(a, a.integer(1))), list).toArray());
  }

  private static Iterator<?> explode(Arguments a) {
    List<Object[]> rows = new ArrayList<>();
    for (int i = 0; i < a.array(0).size(); i++) {
      Matcher item = ITEM.matcher(String.valueOf(a.array(0).get(i)));
      if (!item.matches()) {
        throw Builtins.invalid("an access list has an invalid item");
      }
      long grantor = Role.oid(unquote(requireNonNullElse(item.group(3), Role.DEFAULT)));
      for (Privilege privilege : EnumSet.complementOf(EnumSet.of(Privilege.OWNER))) {
        if (item.group(2).indexOf(privilege.letter()) >= 0) {
          rows.add(
              new Object[] {
                grantor,
                Role.oid(unquote(item.group(1))),
                privilege.name(),
                item.group(2).contains(privilege.letter() + "*")
              });
        }
      }
    }
    return rows.iterator();
  }

  private static String unquote(String name) {
    return name.matches("(?s)\".*\"")
        ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
        : name;
  }

  private static String item(Arguments a) {
    Set<Privilege> privileges = new TreeSet<>();
    for (String text : a.text(2).split(",", -1)) {
      privileges.add(
          Optional.ofNullable(Privilege.named(text.strip())).orElseThrow(() -> unrecognized(text)));
    }
    String grantee = a.integer(0) == 0 ? Grants.PUBLIC : name(a, a.integer(0));
    return new Acl.Item(
            grantee, name(a, a.integer(1)), privileges, (Boolean) a.get(3) ? privileges : Set.of())
        .text();
  }
}
