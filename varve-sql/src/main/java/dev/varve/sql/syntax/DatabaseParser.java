package dev.varve.sql.syntax;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlType;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the statements that create, rename and drop databases.
record DatabaseParser(Tokens in) {
  /// The options that choose an order of text or the classes of characters.
  private static final Set<String> LOCALES =
      Tokens.words("builtin_locale icu_locale lc_collate lc_ctype locale");

  /// The options that cannot change a result. The provider `icu` would order even `C` otherwise.
  private static final Pattern ACCEPTED =
      Pattern.compile(
          "(collation_version|strategy) .*|encoding (utf-?8|unicode|6)"
              + "|locale_provider (libc|builtin)|tablespace pg_default|connection limit -1"
              + "|allow_connections true");

  /// Parses a statement, or returns null if the next one is of another kind.
  @Nullable Ddl statement() {
    if (in.accept("create", "database")) {
      return create();
    }
    if (in.accept("drop", "database")) {
      boolean ifExists = in.accept("if", "exists");
      Name name = in.name();
      boolean force = in.accept("with") || in.at("(");
      if (force) {
        in.expect("(", "force", ")");
      }
      return AccessParser.of(
          "DROP DATABASE", name, new AccessCommand.DropDatabase(name, ifExists, force));
    }
    if (in.at("alter") && in.peek(3).is("rename") && in.accept("alter", "database")) {
      Name name = in.name();
      in.expect("rename", "to");
      return AccessParser.of(
          "ALTER DATABASE", name, new AccessCommand.RenameDatabase(name, in.name()));
    }
    if (in.at("alter")
        && in.peek(in.peek(3).is("with") ? 4 : 3).is("is_template")
        && in.accept("alter", "database")) {
      Name name = in.name();
      in.accept("with");
      in.expect("is_template");
      in.accept("=");
      return AccessParser.of("ALTER DATABASE", name, new AccessCommand.MarkTemplate(name, flag()));
    }
    return null;
  }

  private boolean flag() {
    return Boolean.TRUE.equals(Casts.assign(in.optionValue(), SqlType.BOOLEAN));
  }

  private Ddl create() {
    Name name = in.name();
    Name owner = null;
    Name template = null;
    boolean isTemplate = false;
    in.accept("with");
    while (in.peek().kind() == Token.Kind.WORD) {
      String option = in.accept("connection", "limit") ? "connection limit" : in.next().text();
      in.accept("=");
      if (in.accept("default")) {
        continue;
      }
      if (option.equals("owner")) {
        owner =
            in.peek().kind() == Token.Kind.STRING
                ? new Name(in.next().text(), name.position())
                : new AccessParser(in).roleName();
        continue;
      }
      if (option.equals("template")) {
        template =
            in.peek().kind() == Token.Kind.STRING
                ? new Name(in.next().text(), name.position())
                : in.name();
        continue;
      }
      if (option.equals("is_template")) {
        isTemplate = flag();
        continue;
      }
      String value = in.optionValue();
      String pair = option + " " + value.toLowerCase(Locale.ROOT);
      if (LOCALES.contains(option) || pair.equals("locale_provider icu")) {
        if (!value.matches("(?i)c(\\.utf-?8)?|posix")) {
          throw in.unsupported("the database option " + option + " " + value)
              .withHint(
                  "A database orders text by code point. Omit the locale, and give the columns that"
                      + " need a language's order a collation, such as COLLATE \"en-x-icu\".");
        }
      } else if (!ACCEPTED.matcher(pair).matches()) {
        throw in.unsupported("the database option " + pair);
      }
    }
    return AccessParser.of(
        "CREATE DATABASE",
        name,
        new AccessCommand.CreateDatabase(name, owner, template, isTemplate));
  }
}
