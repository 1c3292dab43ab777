package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.View;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Creates and drops views, and rejects changes that would break one.
record Views(DdlContext ddl) {
  void create(Ddl.CreateView create) {
    String name = create.name().text();
    boolean barrier = securityBarrier(create.name(), create.options(), false);
    if (create.ifNotExists() && ddl.exists(name)) {
      return;
    }
    if (!create.orReplace() || ddl.schema().findView(name) == null) {
      ddl.newName(create.name());
    }
    Prepared query =
        DdlContext.at(create.query().position(), () -> ddl.prepare(create.query().text()));
    List<String> sources = query.columns().stream().map(ResultColumn::name).toList();
    List<String> columns =
        Stream.concat(
                create.columns().stream().map(Name::text),
                sources.stream().skip(create.columns().size()))
            .toList();
    if (columns.size() > sources.size()) {
      throw error(
          SqlState.SYNTAX_ERROR,
          "view",
          create.name(),
          "names more columns than its query returns");
    }
    if (Set.copyOf(columns).size() < columns.size()) {
      throw error(
          SqlState.DUPLICATE_COLUMN, "view", create.name(), "has two columns with the same name");
    }
    if (query.dependencies().contains(name)) {
      throw error(SqlState.INVALID_RECURSION, "view", create.name(), "cannot refer to itself");
    }
    put(name, columns, ddl.functions().withPluginNotes(create.query().text()), barrier, query);
    recheck(name, false);
  }

  private void put(String name, List<String> columns, String sql, boolean barrier, Prepared query) {
    List<ResultColumn> used = query.columns().subList(0, columns.size());
    put(
        new View(
            name,
            columns,
            used.stream().map(ResultColumn::type).toList(),
            sql,
            List.copyOf(query.dependencies()),
            sources(used),
            barrier));
  }

  /// An unchanged view keeps its instance, by which [Privileges] recognizes it in a later schema.
  private void put(View view) {
    if (!view.equals(ddl.schema().findView(view.name()))) {
      ddl.editor().set(ddl.schema().with(view));
    }
  }

  void setOptions(Name name, View view, Map<String, String> options) {
    put(view.withSecurityBarrier(securityBarrier(name, options, view.securityBarrier())));
  }

  /// Checks the options, and returns the value of `security_barrier`.
  private static boolean securityBarrier(Name view, Map<String, String> options, boolean current) {
    boolean barrier = current;
    for (Map.Entry<String, String> option : options.entrySet()) {
      Name name = new Name(option.getKey(), view.position());
      switch (name.text()) {
        case "security_barrier" -> barrier = isOn(name, option.getValue());
        case "security_invoker", "check_option" -> {
          if (name.text().equals("check_option") || isOn(name, option.getValue())) {
            throw error(SqlState.FEATURE_NOT_SUPPORTED, "view option", name, "is not supported");
          }
        }
        default ->
            throw error(
                SqlState.INVALID_PARAMETER_VALUE,
                "view option",
                name,
                "does not exist; use security_barrier");
      }
    }
    return barrier;
  }

  private static boolean isOn(Name option, String value) {
    boolean on = value.matches("(?i)t|tr|tru|true|y|ye|yes|on|1");
    if (!on && !value.matches("(?i)f|fa|fal|fals|false|n|no|of|off|0")) {
      throw error(SqlState.INVALID_PARAMETER_VALUE, "view option", option, "must be true or false");
    }
    return on;
  }

  private static List<String> sources(List<ResultColumn> columns) {
    return columns.stream().map(c -> c.table() + "." + c.name()).toList();
  }

  void drop(View view, boolean cascade) {
    ddl.editor().set(ddl.schema().without(view));
    recheck(view.name(), cascade);
  }

  void rename(View view, Name to) {
    put(view.withName(ddl.newName(to)));
    Grants grants = ddl.schema().grants();
    ddl.editor()
        .set(
            ddl.schema()
                .with(
                    grants.replace(ddl.schema().grantKey(to.text()), grants.on(Grants.key(view)))));
    drop(view, false);
  }

  /// Plans the views that use a changed object again. A broken one is dropped, or is an error.
  void recheck(String changed, boolean cascade) {
    for (View view : ddl.schema().views()) {
      if (view.dependencies().contains(changed)
          && ddl.schema().findView(view.name()) != null
          && !refresh(view)) {
        if (!cascade) {
          throw DdlContext.dependency(
              "view " + Names.quote(view.name()), changed, "drop the view first");
        }
        drop(view, true);
      }
    }
  }

  private boolean refresh(View view) {
    ddl.functions().requirePlugins(view.sql());
    Prepared query;
    try {
      query = ddl.prepare(view.sql());
    } catch (SqlException _) {
      ddl.statement().checkCancelled();
      return false;
    }
    if (Collections.indexOfSubList(sources(query.columns()), view.sources()) != 0) {
      return false;
    }
    put(view.name(), view.columns(), view.sql(), view.securityBarrier(), query);
    return true;
  }
}
