package dev.varve.sql.syntax;

/// One statement with its text and the number of its parameters.
public record Parsed(Statement statement, String sql, int parameterCount) {}
