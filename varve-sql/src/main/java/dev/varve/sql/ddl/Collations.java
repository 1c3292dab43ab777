package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.sql.catalog.UserCollation;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Creates and finds user-defined collations.
record Collations(DdlContext ddl) {
  private static final Set<String> OPTIONS =
      Set.of("provider", "locale", "lc_collate", "lc_ctype", "deterministic", "version");

  void create(CatalogCommand.CreateCollation create) {
    Name name = create.name();
    int namespace = ddl.home(name);
    if (UserCollation.find(ddl.schema(), namespace, name.text()) != null) {
      if (!create.ifNotExists()) {
        throw error(SqlState.DUPLICATE_OBJECT, "collation", name, "already exists");
      }
      ddl.skipExisting(SqlState.DUPLICATE_OBJECT, "collation", name);
      return;
    }
    UserCollation made =
        create.source() == null ? define(name, create.options()) : copy(name, create.source());
    // This rejects a locale that has no order.
    var _ = made.collation().apply(SqlType.TEXT);
    ddl.add(namespace, made);
  }

  private UserCollation copy(Name name, Name source) {
    Collation from = UserCollation.resolve(ddl.schema(), source);
    return new UserCollation(
        new Collation(ddl.editor().newId(), name.text(), from.locale(), from.deterministic()),
        from.id() == 0
            ? UserCollation.provider(from)
            : ((UserCollation) ddl.schema().entry(from.id()).definition()).provider());
  }

  private UserCollation define(Name name, Map<String, String> options) {
    for (String option : options.keySet()) {
      if (!OPTIONS.contains(option)) {
        throw error(
            option.equals("rules") ? SqlState.FEATURE_NOT_SUPPORTED : SqlState.SYNTAX_ERROR,
            "collation",
            name,
            "cannot have the option " + Names.quote(option));
      }
    }
    String provider = options.getOrDefault("provider", "libc").toLowerCase(Locale.ROOT);
    String locale = options.getOrDefault("locale", options.get("lc_collate"));
    if (locale == null || !provider.matches("icu|libc|builtin")) {
      throw error(
          SqlState.INVALID_OBJECT_DEFINITION,
          "collation",
          name,
          "needs a locale, and the provider icu, libc or builtin");
    }
    boolean deterministic =
        (Boolean) Casts.convert(options.getOrDefault("deterministic", "true"), SqlType.BOOLEAN);
    if (!deterministic && !provider.equals("icu")) {
      throw error(
          SqlState.FEATURE_NOT_SUPPORTED,
          "collation",
          name,
          "can be nondeterministic only with the provider icu");
    }
    return new UserCollation(
        new Collation(ddl.editor().newId(), name.text(), locale, deterministic), provider);
  }
}
