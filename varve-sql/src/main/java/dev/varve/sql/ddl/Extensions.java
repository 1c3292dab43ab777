package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Domain;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.InstalledExtension;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.term.TermClasses;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes the statements about extensions.
record Extensions(DdlContext ddl) {
  void create(CatalogCommand.CreateExtension create) {
    Name name = create.name();
    ExtensionKind kind = ExtensionKind.named(name.text());
    if (kind == null) {
      throw error(SqlState.FEATURE_NOT_SUPPORTED, "extension", name, "is not available")
          .withHint(
              Stream.of(ExtensionKind.values())
                  .map(ExtensionKind::sqlName)
                  .sorted()
                  .collect(Collectors.joining(", ", "Varve has ", ".")));
    }
    if (kind == ExtensionKind.PLPGSQL || kind.find(ddl.schema()) != null) {
      if (!create.ifNotExists()) {
        throw error(SqlState.DUPLICATE_OBJECT, "extension", name, "already exists");
      }
      ddl.skipExisting(SqlState.DUPLICATE_OBJECT, "extension", name);
      return;
    }
    Privileges.requireOnDatabase(ddl.statement(), Privilege.CREATE);
    requireVersion(kind, create.version());
    if (kind == ExtensionKind.EARTHDISTANCE && ExtensionKind.CUBE.find(ddl.schema()) == null) {
      Name cube = new Name(ExtensionKind.CUBE.sqlName(), name.position());
      if (!create.cascade()) {
        throw error(SqlState.UNDEFINED_OBJECT, "required extension", cube, "is not installed")
            .withHint("Use CREATE EXTENSION ... CASCADE to install it too.");
      }
      create(new CatalogCommand.CreateExtension(cube, false, create.schema(), null, false));
    }
    int home = home(name, create.schema());
    requireFreeNames(kind, home);
    var _ = new ExtensionScript(ddl, install(kind, home).id()).run();
  }

  private void requireFreeNames(ExtensionKind kind, int namespace) {
    for (String type : kind.isRecent() ? kind.types() : Set.<String>of()) {
      if (ddl.schema().catalog().find(new Catalog.Key(namespace, true, type)) != null) {
        throw error(SqlState.DUPLICATE_OBJECT, "type", new Name(type, -1), "already exists");
      }
    }
  }

  private Entry install(ExtensionKind kind, int namespace) {
    Entry entry =
        ddl.add(
                namespace,
                new InstalledExtension(
                    ddl.editor().newId(), kind.sqlName(), ddl.schema().path().database()))
            .withComment(Entry.SELF, kind.description());
    ddl.put(entry);
    return entry;
  }

  private int home(Name extension, @Nullable Name schema) {
    if (schema != null && schema.text().equals(Namespace.PG_CATALOG.name())) {
      Privileges.requireAdministrator(ddl.statement(), "put an extension into pg_catalog");
      return Namespace.PG_CATALOG.id();
    }
    if (schema != null && schema.text().startsWith(Namespace.TEMPORARY)) {
      throw error(SqlState.FEATURE_NOT_SUPPORTED, "extension", extension, "cannot be temporary");
    }
    return ddl.home(
        new Name(schema == null ? null : schema.text(), extension.text(), extension.position()));
  }

  /// A version includes all that the earlier ones had, so those are accepted too.
  private static void requireVersion(ExtensionKind kind, @Nullable String version) {
    if (version != null
        && (!version.matches("\\d{1,4}(\\.\\d{1,4}){0,3}")
            || Arrays.compare(numbers(version), numbers(kind.version())) > 0)) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          "extension %s has no version %s; the latest is %s"
              .formatted(Names.quote(kind.sqlName()), Names.quote(version), kind.version()));
    }
  }

  private static int[] numbers(String version) {
    return Stream.of(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
  }

  void alter(CatalogCommand.AlterExtension alter) {
    Entry entry = owned(alter.name());
    ExtensionKind kind = requireNonNull(ExtensionKind.named(entry.name()));
    if (alter.schema() == null) {
      requireVersion(kind, alter.version());
      if (new ExtensionScript(ddl, entry.id()).run()) {
        return;
      }
      ddl.statement()
          .notice(
              Notice.of(
                  "version %s of extension %s is already installed"
                      .formatted(Names.quote(kind.version()), Names.quote(entry.name()))));
    } else if (kind == ExtensionKind.PLPGSQL) {
      throw error(SqlState.FEATURE_NOT_SUPPORTED, "extension", alter.name(), "cannot be moved");
    } else {
      ddl.put(entry.withNamespace(home(alter.name(), alter.schema())));
      new ExtensionScript(ddl, entry.id()).moveFrom(entry.namespace());
    }
  }

  void drop(CatalogCommand.DropExtension drop) {
    List<Entry> targets = new ArrayList<>();
    for (Name name : drop.names()) {
      if (ExtensionKind.named(name.text()) == ExtensionKind.PLPGSQL) {
        throw error(SqlState.DEPENDENT_OBJECTS_STILL_EXIST, "extension", name, "is built in");
      }
      if (drop.ifExists() && find(name) == null) {
        ddl.skipMissing("extension", name);
      } else {
        targets.add(owned(name));
      }
    }
    targets.forEach(extension -> dropIndexes(extension, drop.cascade()));
    new Drops(ddl, drop.cascade()).drop(targets);
  }

  /// Drops the indexes and exclusion constraints that need an extension's operator classes.
  private void dropIndexes(Entry extension, boolean cascade) {
    for (Entry entry : List.copyOf(ddl.schema().forStoredText().entries())) {
      if (!(entry.definition() instanceof Table table)) {
        continue;
      }
      for (Index index : table.indexes()) {
        if (IndexMethods.scalarExtension(index.method()).sqlName().equals(extension.name())
            && TermClasses.hasScalars(table, index)) {
          if (!cascade) {
            throw new SqlException(
                    SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                    "cannot drop extension %s because index %s depends on it"
                        .formatted(extension.name(), Names.quote(index.name())))
                .withHint("Use DROP ... CASCADE to drop the index too.");
          }
          ddl.editor().lock(table);
          new Constraints(ddl, table.id()).dropIndex(index, true);
        }
      }
    }
  }

  private @Nullable Entry find(Name name) {
    ExtensionKind kind = name.schema() == null ? ExtensionKind.named(name.text()) : null;
    return kind == null ? null : kind.find(ddl.schema());
  }

  /// Returns an installed extension that the caller owns.
  Entry owned(Name name) {
    Entry entry = find(name);
    if (entry == null && ExtensionKind.named(name.qualified()) == ExtensionKind.PLPGSQL) {
      Privileges.requireAdministrator(ddl.statement(), "change a built-in extension");
      return install(ExtensionKind.PLPGSQL, Namespace.PG_CATALOG.id());
    }
    if (entry == null) {
      throw error(SqlState.UNDEFINED_OBJECT, "extension", name, "does not exist");
    }
    Privileges.requireOwner(ddl.statement(), entry);
    return entry;
  }

  /// Returns the id of the installed extension that has a type, or 0.
  static int providing(Schema schema, SqlType type) {
    ExtensionKind kind = ExtensionKind.of(type);
    Entry entry = kind == null ? null : kind.find(schema);
    return entry == null ? 0 : entry.id();
  }

  /// Returns the ids of the entries that use an extension's types. They record no dependency,
  /// because they may be older than the installation.
  static List<Integer> users(Schema schema, Entry extension) {
    return schema.forStoredText().entries().stream()
        .filter(
            entry ->
                entry.definition() instanceof Domain domain
                    ? providing(schema, domain.base()) == extension.id()
                    : entry.definition().columns().stream()
                        .anyMatch(column -> providing(schema, column.type()) == extension.id()))
        .map(Entry::id)
        .toList();
  }
}
