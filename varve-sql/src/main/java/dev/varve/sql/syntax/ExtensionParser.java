package dev.varve.sql.syntax;

import org.jspecify.annotations.Nullable;

/// Parses `CREATE`, `ALTER` and `DROP EXTENSION`.
record ExtensionParser(Tokens in) {
  /// Returns null if the next statement is of another kind.
  @Nullable CatalogCommand statement() {
    if (in.accept("create", "extension")) {
      return create();
    }
    if (in.accept("drop", "extension")) {
      boolean ifExists = in.accept("if", "exists");
      return new CatalogCommand.DropExtension(
          in.list(in::label), ifExists, !in.accept("restrict") && in.accept("cascade"));
    }
    if (in.accept("alter", "extension")) {
      Name name = in.label();
      if (in.accept("set", "schema")) {
        return new CatalogCommand.AlterExtension(name, in.name(), null);
      }
      if (in.at("add") || in.at("drop")) {
        throw in.unsupported("changing the members of an extension");
      }
      in.expect("update");
      return new CatalogCommand.AlterExtension(name, null, in.accept("to") ? version() : null);
    }
    return null;
  }

  private CatalogCommand create() {
    boolean ifNotExists = CatalogParser.ifNotExists(in);
    Name name = in.label();
    in.accept("with");
    Name schema = null;
    String version = null;
    boolean cascade = false;
    while (true) {
      if (schema == null && in.accept("schema")) {
        schema = in.name();
      } else if (version == null && in.accept("version")) {
        version = version();
      } else if (in.accept("cascade")) {
        cascade = true;
      } else {
        return new CatalogCommand.CreateExtension(name, ifNotExists, schema, version, cascade);
      }
    }
  }

  private String version() {
    return in.peek().kind() == Token.Kind.STRING ? in.next().text() : in.label().text();
  }
}
