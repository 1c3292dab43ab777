package dev.varve.sql.catalog;

import dev.varve.kv.EngineKind;

/// The key range that holds one table's rows or one index's entries. All spaces of an engine share
/// a keyspace, in which the id is the key prefix.
public record Space(int id, EngineKind engine) {}
