package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.SearchConfiguration;
import dev.varve.sql.catalog.UserOperator;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.ObjectCommand;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;

/// Executes an [ObjectCommand].
record UserObjects(DdlContext ddl) {
  void execute(ObjectCommand command) {
    switch (command) {
      case ObjectCommand.CreateOperator create -> new OperatorDefinitions(ddl).create(create);
      case ObjectCommand.CreateCast create -> new OperatorDefinitions(ddl).create(create);
      case ObjectCommand.CreateConfiguration create -> new SearchConfigurations(ddl).create(create);
      case ObjectCommand.ChangeMapping change ->
          new SearchConfigurations(ddl).change(owned(change.target()), change);
      case ObjectCommand.Rename rename -> {
        Entry entry = owned(rename.target());
        replace(
            entry.with(
                new SearchConfiguration(
                    entry.id(),
                    rename.to().text(),
                    ((SearchConfiguration) entry.definition()).mappings())));
      }
      case ObjectCommand.Move move -> {
        Entry entry = owned(move.target());
        replace(
            entry.withNamespace(
                ddl.home(new Name(move.schema().text(), entry.name(), move.schema().position()))));
      }
      case ObjectCommand.SetOwner set -> new Owners(ddl).set(owned(set.target()), set.owner());
      case ObjectCommand.Comment comment ->
          new Comments(ddl).set(owned(comment.target()), comment.text());
      case ObjectCommand.Drop drop -> drop(drop);
    }
  }

  private void replace(Entry entry) {
    Entry other =
        ddl.schema()
            .catalog()
            .find(
                entry.definition() instanceof UserOperator operator
                    ? UserOperator.key(entry.namespace(), entry.name(), operator.operands())
                    : SearchConfiguration.key(entry.namespace(), entry.name()));
    if (other != null && other.id() != entry.id()) {
      throw new SqlException(SqlState.DUPLICATE_OBJECT, ddl.describe(other) + " already exists");
    }
    ddl.put(entry);
  }

  private void drop(ObjectCommand.Drop drop) {
    List<Entry> entries = new ArrayList<>();
    for (ObjectCommand.Target target : drop.targets()) {
      try {
        entries.add(owned(target));
      } catch (SqlException e) {
        boolean missing =
            e.state() == SqlState.UNDEFINED_OBJECT
                || e.state() == SqlState.UNDEFINED_FUNCTION
                || e.state() == SqlState.INVALID_SCHEMA_NAME;
        if (!missing
            || !(drop.ifExists()
                || (target instanceof ObjectCommand.Cast cast
                    && new OperatorDefinitions(ddl).isBuiltIn(cast)))) {
          throw e;
        }
        ddl.statement().notice(Notice.of(e.reason() + ", skipping"));
      }
    }
    new Drops(ddl, drop.cascade()).drop(entries);
  }

  private Entry owned(ObjectCommand.Target target) {
    Entry entry =
        switch (target) {
          case ObjectCommand.Operator operator -> new OperatorDefinitions(ddl).find(operator);
          case ObjectCommand.Cast cast -> new OperatorDefinitions(ddl).find(cast);
          case ObjectCommand.Configuration configuration ->
              new SearchConfigurations(ddl).find(configuration.name());
        };
    Privileges.requireOwner(ddl.statement(), entry);
    return entry;
  }
}
