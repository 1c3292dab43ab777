package dev.varve.sql.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A user or a group. Privileges and memberships refer to it by name.
///
/// A role that is defined elsewhere, such as a server's account, has an entry only once SQL has
/// given it a membership, an attribute or a setting.
///
/// @param id 0 if the role has no entry
/// @param memberships the roles of which this one is a member
/// @param settings the values with which its sessions start, by the database's id and the setting's
///   name
/// @param defaults the privileges on the objects that it will create
public record Role(
    int id,
    String name,
    Set<Attribute> attributes,
    Login login,
    List<Membership> memberships,
    Map<Integer, Map<String, String>> settings,
    List<Defaults> defaults)
    implements Definition {

  /// The embedded application, the server's first user, and the name that the administrators'
  /// objects show as their owner.
  public static final String DEFAULT = "default";

  /// The object identifier of [#DEFAULT].
  public static final long DEFAULT_OID = 10;

  /// Stands for all databases among the settings.
  public static final int ALL_DATABASES = 0;

  /// The built-in groups, with PostgreSQL's identifiers.
  public static final Map<String, Long> PREDEFINED =
      Map.of(
          "pg_monitor", 3373L,
          "pg_read_all_settings", 3374L,
          "pg_read_all_stats", 3375L,
          "pg_signal_backend", 4200L,
          "pg_read_all_data", 6181L,
          "pg_write_all_data", 6182L);

  /// An ability of a role. Names are stored.
  public enum Attribute {
    SUPERUSER,
    INHERIT,
    CREATEROLE,
    CREATEDB,
    LOGIN,
    REPLICATION,
    BYPASSRLS,
    /// SQL did not create the role, and does not decide whether it can log in.
    EXTERNAL
  }

  /// The conditions of a login.
  ///
  /// @param password a [ScramVerifier] in PostgreSQL's form
  /// @param connections the most sessions at a time, or -1
  public record Login(@Nullable String password, @Nullable Instant validUntil, int connections) {
    /// No password and no limits.
    public static final Login NONE = new Login(null, null, -1);
  }

  /// A membership in a group.
  ///
  /// @param admin whether the member may grant the group to others
  /// @param inherit whether it holds the group's privileges
  /// @param set whether it may `SET ROLE` to the group
  public record Membership(
      String group, String grantor, boolean admin, boolean inherit, boolean set) {}

  /// The result of `ALTER DEFAULT PRIVILEGES`.
  ///
  /// @param namespace the schema whose objects also get `acl`, or [Namespace#ROOT] if it replaces
  ///   the initial list in the whole database
  public record Defaults(int database, int namespace, Securable kind, Acl acl) {
    /// Returns whether these are the defaults for a place and a class of objects.
    public boolean isFor(int inDatabase, int inNamespace, Securable ofKind) {
      return database == inDatabase && namespace == inNamespace && kind == ofKind;
    }

    /// Returns whether the database and the schema still exist.
    public boolean existsIn(Catalog catalog) {
      return namespace != Namespace.ROOT
          ? catalog.find(namespace) != null
          : database == DatabaseSettings.ID || catalog.find(database) != null;
    }

    /// Returns a copy with another list.
    public Defaults with(Acl list) {
      return new Defaults(database, namespace, kind, list);
    }
  }

  /// Creates a role without memberships or settings.
  public Role(int id, String name, Set<Attribute> attributes) {
    this(id, name, attributes, Login.NONE, List.of(), Map.of(), List.of());
  }

  /// Returns the key under which the catalog finds a role.
  public static Catalog.Key key(String name) {
    return new Catalog.Key(Namespace.ROOT, true, name);
  }

  /// Returns the role that has an entry with this name, or null.
  public static @Nullable Role stored(Catalog catalog, String name) {
    Entry entry = catalog.find(key(name));
    return entry != null && entry.definition() instanceof Role role ? role : null;
  }

  /// Returns the object identifier of the role with this name; that of `PUBLIC` is 0.
  public static long oid(String name) {
    return switch (name) {
      case Grants.PUBLIC -> 0;
      case DEFAULT -> DEFAULT_OID;
      // Above the identifiers of entries, and mixed so that similar names do not collide.
      default ->
          PREDEFINED.getOrDefault(
              name, (1L << 30) + (UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).hashCode() >>> 2));
    };
  }

  /// Returns whether the role has an attribute.
  public boolean is(Attribute attribute) {
    return attributes.contains(attribute);
  }

  @Override
  public EntryKind kind() {
    return EntryKind.ROLE;
  }

  /// Returns a copy with another id and name.
  public Role as(int newId, String newName) {
    return new Role(newId, newName, attributes, login, memberships, settings, defaults);
  }

  /// Returns a copy with an attribute set or cleared.
  public Role with(Attribute attribute, boolean on) {
    Set<Attribute> changed = new TreeSet<>(attributes);
    var _ = on ? changed.add(attribute) : changed.remove(attribute);
    return new Role(id, name, changed, login, memberships, settings, defaults);
  }

  /// Returns a copy with other conditions of a login.
  public Role with(Login value) {
    return new Role(id, name, attributes, value, memberships, settings, defaults);
  }

  /// Returns a copy with other memberships.
  public Role withMemberships(List<Membership> value) {
    return new Role(id, name, attributes, login, value, settings, defaults);
  }

  /// Returns the settings for one database, or for [#ALL_DATABASES].
  public Map<String, String> settingsIn(int database) {
    return settings.getOrDefault(database, Map.of());
  }

  /// Returns a copy with other settings for one database, or for [#ALL_DATABASES].
  public Role withSettings(int database, Map<String, String> value) {
    Map<Integer, Map<String, String>> changed = new TreeMap<>(settings);
    changed.compute(database, (_, _) -> value.isEmpty() ? null : value);
    return new Role(id, name, attributes, login, memberships, changed, defaults);
  }

  /// Returns a copy with other default privileges.
  public Role withDefaults(List<Defaults> value) {
    return new Role(id, name, attributes, login, memberships, settings, value);
  }

  /// Returns the default privileges for a class of objects in a schema or everywhere.
  public Acl defaults(int database, int namespace, Securable kind) {
    return defaults.stream()
        .filter(each -> each.isFor(database, namespace, kind))
        .map(Defaults::acl)
        .findFirst()
        .orElse(namespace == Namespace.ROOT ? kind.initial() : Acl.EMPTY);
  }

  /// Replaces a role's name in the memberships and default privileges.
  public Role move(String from, String to) {
    UnaryOperator<String> renamed = each -> each.equals(from) ? to : each;
    return withMemberships(
            memberships.stream()
                .map(
                    m ->
                        new Membership(
                            renamed.apply(m.group),
                            renamed.apply(m.grantor),
                            m.admin,
                            m.inherit,
                            m.set))
                .toList())
        .withDefaults(defaults.stream().map(each -> each.with(each.acl.move(from, to))).toList())
        .as(id, renamed.apply(name));
  }

  void write(TaggedRecord.Writer out) {
    out.number(1, id)
        .text(2, name)
        .texts(3, EntryCodec.names(attributes))
        .text(4, login.password)
        .text(5, Objects.toString(login.validUntil, null))
        .number(6, login.connections + 1L)
        .records(
            7,
            memberships,
            (o, m) ->
                o.text(1, m.group)
                    .text(2, m.grantor)
                    .flag(3, m.admin)
                    .flag(4, m.inherit)
                    .flag(5, m.set))
        .records(
            8,
            settings.entrySet(),
            (o, scope) ->
                o.number(1, scope.getKey())
                    .records(
                        2,
                        scope.getValue().entrySet(),
                        (p, each) -> p.text(1, each.getKey()).text(2, each.getValue())))
        .records(
            9,
            defaults,
            (o, each) ->
                each.acl.write(
                    o.number(2, each.namespace)
                        .choice(3, each.kind, Securable.TABLE)
                        .number(4, DatabaseSettings.storedId(each.database))));
  }

  static Role read(TaggedRecord.Reader in) {
    String until = in.optionalText(5);
    Map<Integer, Map<String, String>> settings =
        EntryCodec.map(
            in.records(
                8,
                scope ->
                    Map.entry(
                        scope.integer(1),
                        EntryCodec.map(
                            scope.records(2, each -> Map.entry(each.text(1), each.text(2)))))));
    return new Role(
        in.integer(1),
        in.text(2),
        EntryCodec.constants(in, 3, Attribute.class),
        new Login(
            in.optionalText(4),
            until == null ? null : Instant.parse(until),
            (int) (in.number(6) - 1)),
        in.records(7, m -> new Membership(m.text(1), m.text(2), m.flag(3), m.flag(4), m.flag(5))),
        settings,
        in.records(
            9,
            d ->
                new Defaults(
                    DatabaseSettings.readId(d, 4),
                    d.integer(2),
                    d.choice(3, Securable.TABLE),
                    Acl.read(d))));
  }
}
