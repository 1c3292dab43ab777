package dev.varve.sql.syntax;

/// An identifier, folded to lower case unless it was quoted. A table name keeps a schema other than
/// `public` as a prefix, as in `information_schema.tables`.
public record Name(String text, int position) {}
