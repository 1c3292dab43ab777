package dev.varve.mcap.message;

import dev.varve.sql.type.SqlType;

/// A scalar or an array inside a message.
///
/// @param path a JSON Pointer such as `/pose/position/x`
public record Field(String path, SqlType type) {}
