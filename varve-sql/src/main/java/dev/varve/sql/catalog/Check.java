package dev.varve.sql.catalog;

/// A `CHECK` constraint.
public record Check(String name, String sql) {}
