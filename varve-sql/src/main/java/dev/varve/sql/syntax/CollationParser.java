package dev.varve.sql.syntax;

import java.util.List;
import java.util.Map;

/// Parses `COLLATE` and `CREATE COLLATION`.
record CollationParser(Tokens in) {
  /// Reads the name after `COLLATE`.
  Name name() {
    Name first = in.label();
    return in.accept(".") ? new Name(first.text(), in.label().text(), first.position()) : first;
  }

  /// Adds `COLLATE` to a type, if it is next.
  TypeName collated(TypeName type) {
    return in.accept("collate")
        ? new TypeName(
            type.schema(), type.name(), type.arguments(), type.array(), type.position(), name())
        : type;
  }

  /// Reads the name after `value COLLATE`.
  Expr collate(Expr value) {
    Name name = name();
    int at = name.position();
    return new Expr.Operation(
        "collate",
        List.of(value, new Expr.Literal(name.schema(), at), new Expr.Literal(name.text(), at)),
        at);
  }

  /// Parses what follows `CREATE COLLATION`.
  CatalogCommand create(QueryParser queries) {
    boolean ifNotExists = CatalogParser.ifNotExists(in);
    Name name = in.tableName();
    return in.accept("from")
        ? new CatalogCommand.CreateCollation(name, ifNotExists, name(), Map.of())
        : new CatalogCommand.CreateCollation(
            name, ifNotExists, null, new TableParser(in, queries).optionList());
  }
}
