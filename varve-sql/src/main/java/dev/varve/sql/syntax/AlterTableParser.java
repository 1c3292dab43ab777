package dev.varve.sql.syntax;

import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Parses the actions of `ALTER TABLE` and `ALTER INDEX`.
final class AlterTableParser {
  private final Tokens in;
  private final ExprParser exprs;
  private final TableParser tables;
  private final PartitionParser partitions;

  AlterTableParser(Tokens in, QueryParser queries) {
    this.in = in;
    exprs = queries.exprs;
    tables = new TableParser(in, queries);
    partitions = new PartitionParser(in, queries);
  }

  Ddl.Change indexChange() {
    if (in.accept("rename")) {
      in.expect("to");
      return new Ddl.RenameTo(in.name());
    }
    if (in.accept("alter")) {
      in.accept("column");
      int part = (int) in.integer(Short.MAX_VALUE);
      in.expect("set", "statistics");
      in.optionValue();
      return new Ddl.IndexStatistics(part);
    }
    if (in.accept("attach", "partition")) {
      return new Ddl.Attach(in.tableName(), null);
    }
    if (in.accept("reset")) {
      Map<String, String> options = tables.optionList();
      options.replaceAll((_, _) -> "none");
      return new Ddl.SetOptions(options);
    }
    if (!in.accept("set")) {
      throw in.expected("RENAME, SET or RESET");
    }
    return tables.tablespace() ? new Ddl.Hint(null, null) : new Ddl.SetOptions(tables.optionList());
  }

  Ddl.Change change() {
    Ddl.Change triggers = TriggerParser.change(in);
    if (triggers != null) {
      return triggers;
    }
    if (in.accept("rename")) {
      return rename();
    }
    if (in.accept("add")) {
      return tables.constraints.atTableConstraint()
          ? new Ddl.AddConstraint(tables.constraints.tableConstraint())
          : addColumn();
    }
    if (in.accept("drop")) {
      boolean constraint = !in.accept("column") && in.accept("constraint");
      boolean ifExists = in.accept("if", "exists");
      return constraint
          ? new Ddl.DropConstraint(in.name(), ifExists, tables.cascade())
          : new Ddl.DropColumn(in.name(), ifExists, tables.cascade());
    }
    if (in.accept("alter", "constraint")) {
      return new Ddl.AlterConstraint(
          in.name(), tables.constraints.checking("altered", true, false, true));
    }
    if (in.accept("alter")) {
      in.accept("column");
      return alterColumn(in.name());
    }
    if (in.accept("validate", "constraint")) {
      return new Ddl.ValidateConstraint(in.name());
    }
    boolean inherits = in.accept("inherit");
    if (inherits || in.accept("no", "inherit")) {
      return new Ddl.SetParent(in.tableName(), inherits);
    }
    return in.at("attach") || in.at("detach") ? partitions.change() : setting();
  }

  private Ddl.Change rename() {
    if (in.accept("to")) {
      return new Ddl.RenameTo(in.name());
    }
    boolean constraint = !in.accept("column") && in.accept("constraint");
    Name old = in.name();
    in.expect("to");
    return constraint
        ? new Ddl.RenameConstraint(old, in.name())
        : new Ddl.RenameColumn(old, in.name());
  }

  private Ddl.Change setting() {
    if (in.accept("owner", "to")) {
      return new Ddl.OwnerTo(
          in.acceptAny("current_user", "current_role") ? null : new AccessParser(in).roleName());
    }
    if (in.accept("cluster", "on")) {
      return new Ddl.Hint(null, in.name());
    }
    if (in.accept("replica", "identity")) {
      if (in.at("default") || in.at("full") || in.at("nothing")) {
        return new Ddl.SetReplicaIdentity(in.next().text().charAt(0), null);
      }
      in.expect("using", "index");
      return new Ddl.SetReplicaIdentity('i', in.name());
    }
    if (in.accept("reset")) {
      Map<String, String> options = new LinkedHashMap<>(tables.optionList());
      options.replaceAll((name, _) ->
          switch (name) {
            case "engine" -> "default";
            case "distribute_by" -> "";
            case "replicated" -> "false";
            default -> "none";
          });
      return new Ddl.SetOptions(options);
    }
    if (in.at("of") || in.accept("not", "of")) {
      throw in.unsupported("a typed table");
    }
    if ((in.at("enable") || in.at("disable")) && in.peek(1).is("row")) {
      boolean on = in.next().is("enable");
      in.expect("row", "level", "security");
      return new Ddl.SwitchRowSecurity(on);
    }
    if (in.at("force") || (in.at("no") && in.peek(1).is("force"))) {
      boolean on = !in.accept("no");
      in.expect("force", "row", "level", "security");
      return new Ddl.ForceRowSecurity(on);
    }
    if (in.at("enable") || in.at("disable")) {
      throw in.unsupported("ENABLE RULE or DISABLE RULE");
    }
    boolean set = in.accept("set");
    if (set
        && (in.acceptAny("logged", "unlogged")
            || in.accept("without", "cluster")
            || in.accept("without", "oids")
            || tables.tablespace())) {
      return new Ddl.Hint(null, null);
    }
    Map<String, String> options = set && in.at("(") ? tables.optionList() : tables.options();
    if (options.isEmpty()) {
      throw in.expected("ADD, DROP, ALTER, RENAME or SET");
    }
    return new Ddl.SetOptions(options);
  }

  private Ddl.Change addColumn() {
    in.accept("column");
    boolean ifNotExists = tables.ifNotExists();
    List<Ddl.Constraint> constraints = new ArrayList<>();
    return new Ddl.AddColumn(tables.column(constraints), constraints, ifNotExists);
  }

  private Ddl.Change alterColumn(Name column) {
    if (in.at("type") || in.accept("set", "data")) {
      in.expect("type");
      TypeName type = new CollationParser(in).collated(exprs.type());
      return new Ddl.SetType(
          column, type, in.accept("using") ? in.source(exprs::expression) : null);
    }
    if (in.accept("add", "generated")) {
      if (!(tables.generated() instanceof Ddl.Identity identity)) {
        throw in.error(SqlState.SYNTAX_ERROR, "only an identity can be added to a column");
      }
      return new Ddl.AddIdentity(column, identity);
    }
    if (in.accept("drop")) {
      return dropFromColumn(column);
    }
    if (in.accept("set", "default")) {
      return new Ddl.SetDefault(column, in.source(exprs::expression));
    }
    if (in.accept("set", "not")) {
      in.expect("null");
      return new Ddl.SetNotNull(column, true);
    }
    if (in.accept("set", "expression")) {
      in.expect("as");
      return new Ddl.SetExpression(column, tables.parenthesizedExpression(), false);
    }
    if ((in.at("set") || in.at("reset")) && in.peek(1).is("(")) {
      return columnOptions(column);
    }
    return columnHint() ? new Ddl.Hint(column, null) : alterIdentity(column);
  }

  private Ddl.Change dropFromColumn(Name column) {
    if (in.accept("default")) {
      return new Ddl.SetDefault(column, null);
    }
    if (in.accept("identity")) {
      return new Ddl.DropIdentity(column, in.accept("if", "exists"));
    }
    if (in.accept("expression")) {
      return new Ddl.SetExpression(column, null, in.accept("if", "exists"));
    }
    in.expect("not", "null");
    return new Ddl.SetNotNull(column, false);
  }

  private boolean columnHint() {
    if (in.accept("set", "statistics")) {
      in.optionValue();
      return true;
    }
    if (in.at("set") && (in.peek(1).is("storage") || in.peek(1).is("compression"))) {
      in.next();
      return tables.storageHint();
    }
    return false;
  }

  private static boolean isColumnOption(String name) {
    return List.of("analyzer", "field", "kind", "deduplicate").contains(name)
        || name.matches("channel_[0-9a-f]{16}");
  }

  private Ddl.Change columnOptions(Name column) {
    boolean reset = in.at("reset");
    in.next();
    Map<String, String> options = tables.optionList();
    options.keySet().removeIf(name -> name.startsWith("n_distinct"));
    if (!options.keySet().stream().allMatch(AlterTableParser::isColumnOption)) {
      throw in.error(
          SqlState.INVALID_PARAMETER_VALUE,
          "a column's options are n_distinct, analyzer, and in a time series field, kind and"
              + " deduplicate");
    }
    return options.isEmpty()
        ? new Ddl.Hint(column, null)
        : new Ddl.SetColumnOptions(column, options, reset);
  }

  private Ddl.Change alterIdentity(Name column) {
    if (!in.at("set") && !in.at("restart")) {
      throw in.expected("SET, DROP, TYPE, ADD GENERATED or RESTART");
    }
    SequenceParser options = new SequenceParser(in, exprs);
    Boolean always = null;
    while (in.at("restart") || in.accept("set")) {
      if (in.accept("generated")) {
        always = tables.always();
      } else if (!options.option()) {
        throw in.expected("DEFAULT, NOT NULL, GENERATED or an option of the sequence");
      }
    }
    return new Ddl.AlterIdentity(column, always, options.options());
  }
}
