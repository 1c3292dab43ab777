package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Securable;
import dev.varve.sql.syntax.AccessCommand;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Finds the objects that a `GRANT` or `REVOKE` names.
record GrantTargets(DdlContext ddl, AccessCommand.Grant grant) {
  static Securable securable(String keyword) {
    return switch (keyword) {
      case "procedure", "routine" -> Securable.FUNCTION;
      case "domain" -> Securable.TYPE;
      default -> Securable.valueOf(keyword.toUpperCase(Locale.ROOT).replace(' ', '_'));
    };
  }

  List<Entry> entries() {
    List<Entry> entries = new ArrayList<>();
    for (AccessCommand.Target target : grant.targets()) {
      if (grant.inSchemas()) {
        entries.addAll(members(target.name()));
      } else {
        Optional.ofNullable(find(target)).ifPresent(entries::add);
      }
    }
    return entries;
  }

  private List<Entry> members(Name name) {
    Schema schema = ddl.schema();
    var _ = schema.enter(name.text(), name.position());
    return schema
        .catalog()
        .dependents(schema.namespace(name.text(), name.position()).id())
        .keySet()
        .stream()
        .map(schema::entry)
        .filter(this::isOfKind)
        .toList();
  }

  private boolean isOfKind(Entry entry) {
    if (securable(grant.kind()) == Securable.FUNCTION) {
      return entry.definition() instanceof Routine routine
          && (grant.kind().equals("routine")
              || grant.kind().equals("procedure")
                  == (routine.routineKind() == RoutineCommand.Kind.PROCEDURE));
    }
    return Securable.of(entry.kind()) == securable(grant.kind());
  }

  /// Returns null for a built-in object on which the statement changes nothing.
  private @Nullable Entry find(AccessCommand.Target target) {
    Name name = target.name();
    Schema schema = ddl.schema();
    return switch (securable(grant.kind())) {
      case SCHEMA -> {
        Namespace namespace = schema.namespace(name.text(), name.position());
        yield namespace.isSystem() ? builtIn(name, "usage") : schema.entry(namespace.id());
      }
      case DATABASE -> AlterDatabase.lock(ddl, name);
      case TYPE -> type(name);
      case FUNCTION ->
          new RoutineLookup(schema)
              .find(
                  new RoutineCommand.Signature(
                      RoutineCommand.Kind.valueOf(grant.kind().toUpperCase(Locale.ROOT)),
                      name,
                      target.arguments() == null
                          ? null
                          : target.arguments().stream()
                              .map(
                                  type ->
                                      new RoutineCommand.Parameter(
                                          null,
                                          "",
                                          new RoutineCommand.TypeReference(type, List.of(), false),
                                          null))
                              .toList()));
      case LANGUAGE -> {
        if (!name.text().matches("sql|plpgsql")) {
          throw DdlContext.error(SqlState.UNDEFINED_OBJECT, "language", name, "does not exist");
        }
        yield builtIn(name, "usage|all");
      }
      case TABLE, SEQUENCE -> {
        Entry entry = schema.relation(name);
        if (grant.kind().equals("sequence") || entry.kind() == EntryKind.COMPOSITE) {
          DdlContext.requireKind(
              entry, name, grant.kind().equals("table") ? EntryKind.TABLE : EntryKind.SEQUENCE);
        }
        yield entry.id() == 0 ? builtIn(name, "select") : entry;
      }
      default ->
          throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED, "a " + grant.kind() + " has no privileges");
    };
  }

  private Entry type(Name name) {
    Entry entry = ddl.schema().findOccupant(true, name);
    if (entry == null) {
      throw DdlContext.error(SqlState.UNDEFINED_OBJECT, "type", name, "does not exist");
    }
    if (grant.kind().equals("domain") || !entry.kind().isDeclaredType()) {
      DdlContext.requireKind(
          entry, name, grant.kind().equals("domain") ? EntryKind.DOMAIN : EntryKind.ENUM);
    }
    return entry;
  }

  /// Accepts only a grant of what everyone holds already.
  private @Nullable Entry builtIn(Name name, String held) {
    if (grant.revoke()
        || !grant.rights().stream().allMatch(right -> right.name().text().matches(held))) {
      throw DdlContext.error(
          SqlState.WRONG_OBJECT_TYPE,
          grant.kind(),
          name,
          "is built in, and its privileges cannot change");
    }
    return null;
  }
}
