package dev.varve.sql.plan;

import dev.varve.sql.type.SqlType;

/// A column of a result. `table` is empty unless the column comes straight from a table.
public record ResultColumn(String name, SqlType type, String table, boolean nullable) {}
