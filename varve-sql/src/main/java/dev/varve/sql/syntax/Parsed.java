package dev.varve.sql.syntax;

import org.jspecify.annotations.Nullable;

/// One statement with its text and the number of its parameters.
///
/// @param database the database with which it qualifies names, if it does
public record Parsed(
    Statement statement, String sql, int parameterCount, @Nullable Name database) {}
