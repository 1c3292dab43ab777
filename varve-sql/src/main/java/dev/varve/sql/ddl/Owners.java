package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Acl;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Policy;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.schema.SchemaEditor;
import dev.varve.sql.syntax.AccessCommand;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Changes the owners of objects, and all that a role holds.
public final class Owners {
  private static final int LISTED_MAX = 100;

  private final DdlContext ddl;

  Owners(DdlContext ddl) {
    this.ddl = ddl;
  }

  private Rights rights() {
    return ddl.statement().rights();
  }

  /// Gives an entry that the caller owns to a role, with the entries that belong to it. A null role
  /// is the caller.
  void set(Entry entry, @Nullable Name owner) {
    RoleNames roles = new RoleNames(ddl);
    give(
        entry,
        owner == null ? ddl.statement().caller().user() : roles.requireOrRestore(owner).name());
  }

  void set(AccessCommand.SetOwner command) {
    if (command.kind().equals("database")) {
      Entry database = AlterDatabase.lock(ddl, command.name());
      Privileges.requireOwner(ddl.statement(), database);
      set(database, command.owner());
      // As in PostgreSQL, the owner of a database controls its schema public.
      Entry schema =
          ddl.schema().catalog().find(Namespace.key(database.id(), Namespace.PUBLIC.name()));
      if (schema != null && Objects.equals(schema.grants().owner(), database.grants().owner())) {
        put(
            ddl,
            schema,
            schema.grants().withOwner(ddl.schema().entry(database.id()).grants().owner()));
      }
    } else {
      RoleNames roles = new RoleNames(ddl);
      String role = roles.requireOrRestore(command.owner()).name();
      requireMayGiveTo(role);
      new LargeObjectOwners(ddl)
          .change(
              command.name(),
              true,
              header -> header.with(header.grants().withOwner(rights().owner(role))));
    }
  }

  private void give(Entry entry, String role) {
    if (Objects.equals(entry.grants().owner(), rights().owner(role))) {
      return;
    }
    requireMayGiveTo(role);
    requireMayHold(role, entry);
    for (Entry each : CatalogExecutor.withOwned(ddl, entry)) {
      put(ddl, each, each.grants().withOwner(rights().owner(role)));
    }
  }

  /// A change of owner must not produce what could not have been created.
  private void requireMayHold(String role, Entry entry) {
    if (entry.kind() == EntryKind.SCHEMA) {
      Privileges.requireOnDatabase(ddl.statement(), Privilege.CREATE);
    }
    Entry home = ddl.schema().catalog().find(entry.namespace());
    if (!ddl.statement().caller().isAdministrator()
        && home != null
        && !ddl.schema().isTemporary(entry)
        && !rights().allows(role, home, Privilege.CREATE)) {
      throw Privileges.denied("the new owner lacks CREATE on " + Names.quote(home.name()));
    }
  }

  /// A view reads with its owner's privileges, so the caller must be able to act as the new one.
  void requireMayGiveTo(String role) {
    if (!rights().maySet(ddl.statement().caller().user(), role)) {
      throw Privileges.denied(
          "only a user who may SET ROLE " + Names.quote(role) + " may give it an object");
    }
  }

  void reassign(AccessCommand.ReassignOwned command) {
    String to = new RoleNames(ddl).require(command.to()).name();
    Set<String> from = controlled(command.roles());
    requireMayGiveTo(to);
    new LargeObjectOwners(ddl)
        .changeAll(header ->
            from.contains(header.grants().owner())
                ? header.with(header.grants().withOwner(rights().owner(to)))
                : header);
    List<Entry> moved =
        inReach().stream()
            .filter(entry -> from.contains(entry.grants().owner()))
            .filter(entry -> !Objects.equals(entry.grants().owner(), rights().owner(to)))
            .toList();
    moved.forEach(entry -> put(ddl, entry, entry.grants().withOwner(rights().owner(to))));
    // PostgreSQL asks nothing for relations and types. A schema that has moved along counts.
    moved.stream()
        .filter(entry ->
            Set.of(EntryKind.SCHEMA, EntryKind.ROUTINE, EntryKind.COLLATION).contains(entry.kind()))
        .forEach(entry -> requireMayHold(to, entry));
  }

  void drop(AccessCommand.DropOwned command) {
    Set<String> names = controlled(command.roles());
    new Drops(ddl, command.cascade())
        .drop(
            ddl.schema().entries().stream()
                .filter(entry -> names.contains(entry.grants().owner()))
                .toList());
    RoleNames roles = new RoleNames(ddl);
    int database = ddl.schema().path().database();
    LargeObjectOwners objects = new LargeObjectOwners(ddl);
    for (String name : names) {
      objects.changeAll(header ->
          name.equals(header.grants().owner())
              ? null
              : objects.owns(header) ? header.with(header.grants().without(name)) : header);
      for (Entry entry : inReach()) {
        if (rights().allows(entry, Privilege.OWNER)) {
          put(ddl, entry, entry.grants().without(name));
        }
        // Any role could otherwise take itself out of a restrictive policy.
        if (entry.definition() instanceof Policy policy
            && rights().allows(ddl.schema().entry(policy.table()), Privilege.OWNER)) {
          new Policies(ddl).move(policy, name, null);
        }
      }
      for (Role role : roles.stored()) {
        Role rest =
            role.withMemberships(
                    role.memberships().stream()
                        .filter(m -> name.equals(Role.DEFAULT) || !m.grantor().equals(name))
                        .toList())
                .withDefaults(
                    role.defaults().stream()
                        .filter(d -> !role.name().equals(name) || d.database() != database)
                        .map(d -> d.database() == database ? d.with(d.acl().without(name)) : d)
                        .filter(GrantChange::differsFromInitial)
                        .toList());
        if (!rest.equals(role)) {
          roles.save(rest);
        }
      }
    }
  }

  /// Returns the entries of the session's database, and those of the databases themselves.
  private List<Entry> inReach() {
    Schema all = ddl.schema().forStoredText();
    return all.catalog().entries().stream()
        .filter(entry -> entry.kind() == EntryKind.DATABASE || all.isVisible(entry))
        .toList();
  }

  /// Returns the names of roles whose privileges the caller holds. Deleted accounts count.
  private Set<String> controlled(List<Name> names) {
    RoleNames roles = new RoleNames(ddl);
    Set<String> found = new HashSet<>();
    for (Name name : names) {
      String role = rights().isMentioned(name.text()) ? name.text() : roles.require(name).name();
      if (!rights().actsFor(ddl.statement().caller().user(), role)) {
        throw Privileges.denied(
            "only a role with the privileges of " + Names.quote(role) + " may do this");
      }
      if (rights().owner(role) == null) {
        throw DdlContext.error(
            SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
            "role",
            new Name(role, name.position()),
            "shares its objects with all administrators");
      }
      found.add(role);
    }
    return found;
  }

  /// Describes what keeps a role from being dropped.
  List<String> holdings(Role role) {
    String name = role.name();
    List<String> held = new ArrayList<>();
    for (Entry entry : rights().catalog().entries()) {
      if (entry.definition() instanceof Policy policy) {
        if (policy.roles().contains(name)) {
          held.add("target of policy " + policy.name());
        }
      } else if (entry.grants().roles().contains(name)) {
        held.add(
            (name.equals(entry.grants().owner()) ? "owner of " : "privileges for ")
                + entry.kind().noun()
                + " "
                + entry.name());
      }
      if (entry.definition() instanceof Role other) {
        if (other.defaults().stream()
            .filter(d -> d.existsIn(rights().catalog()))
            .anyMatch(d -> other.id() == role.id() || d.acl().mentions(name))) {
          held.add("default privileges of role " + other.name());
        }
        if (other.memberships().stream()
            .anyMatch(m -> m.grantor().equals(name) && !m.group().equals(name))) {
          held.add("grantor of a membership of role " + other.name());
        }
      }
    }
    if (LargeObjectOwners.mention(ddl.statement(), name)) {
      held.add("large objects");
    }
    return held.stream().limit(LISTED_MAX).toList();
  }

  /// Returns whether a name appears anywhere in a catalog.
  private static boolean mentions(Catalog catalog, String name) {
    return catalog.entries().stream()
        .anyMatch(entry ->
            entry.roles().contains(name)
                || (entry.definition() instanceof Role role
                    && !role.move(name, Acl.OWNER).equals(role)));
  }

  /// Leaves a name without privileges or objects for a new account, or throws if a role has it.
  public static void retire(StatementContext context, FunctionRegistry functions, String name) {
    Role role = Role.stored(context.schema().catalog(), name);
    if (role != null && !role.is(Role.Attribute.EXTERNAL)) {
      throw new SqlException(
          SqlState.DUPLICATE_OBJECT,
          "the SQL role "
              + Names.quote(name)
              + " has this name; choose another, or rename or drop the role");
    }
    if (mentions(context.schema().catalog(), name) || LargeObjectOwners.mention(context, name)) {
      retire(new DdlContext(context, new SchemaEditor(context), functions), name);
    }
  }

  /// Moves all that a name holds to one that cannot log in. Dropping it instead would make its
  /// views read with an administrator's privileges.
  static void retire(DdlContext ddl, String name) {
    Catalog catalog = ddl.schema().catalog();
    int number = 1;
    while (mentions(catalog, name + " (deleted " + number + ")")) {
      number++;
    }
    rename(ddl, name, name + " (deleted " + number + ")");
  }

  static void rename(DdlContext ddl, String from, String to) {
    for (Entry database : DatabaseSettings.all(ddl.schema().catalog())) {
      new LargeObjectOwners(ddl, database.id())
          .changeAll(header -> header.with(header.grants().move(from, to)));
    }
    for (Entry entry : ddl.schema().catalog().entries()) {
      if (entry.definition() instanceof Role role) {
        if (!role.move(from, to).equals(role)) {
          new RoleNames(ddl).save(role.move(from, to));
        }
      } else {
        put(ddl, entry, entry.grants().move(from, to));
      }
      if (entry.definition() instanceof Policy policy) {
        new Policies(ddl).move(policy, from, to);
      }
    }
  }

  static void put(DdlContext ddl, Entry entry, Grants grants) {
    if (!grants.equals(entry.grants()) && entry.kind() != EntryKind.PUBLICATION_MEMBER) {
      ddl.editor().set(ddl.schema().with(entry.with(grants)));
    }
  }
}
