package dev.varve.sql.syntax;

import org.jspecify.annotations.Nullable;

/// Parses `CREATE CAST ... WITH INOUT` and `DROP CAST`.
record CastParser(Tokens in) {
  /// Parses a statement, or returns null if the next one is of another kind.
  @Nullable CatalogCommand statement() {
    Name here = new Name("cast", in.position());
    boolean create = in.accept("create", "cast");
    if (!create && !in.accept("drop", "cast")) {
      return null;
    }
    boolean ifExists = !create && in.accept("if", "exists");
    in.expect("(");
    TypeName source = TypeParser.parse(in);
    in.expect("as");
    TypeName target = TypeParser.parse(in);
    in.expect(")");
    if (!create) {
      in.acceptAny("cascade", "restrict");
    } else if (!in.accept("with", "inout")) {
      throw in.unsupported("a cast without WITH INOUT");
    } else if (in.accept("as") && !in.acceptAny("implicit", "assignment")) {
      throw in.expected("IMPLICIT or ASSIGNMENT");
    }
    return ifExists
        ? new CatalogCommand.Ignored("DROP CAST", here, "there are no user-defined casts")
        : new CatalogCommand.Cast(create ? "CREATE CAST" : "DROP CAST", here, source, target);
  }
}
