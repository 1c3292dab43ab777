package dev.varve.sql.wire.local;

import dev.varve.sql.session.Database;

/// A database that stays open for a connection.
///
/// @param release runs once, when the connection has ended
public record Lease(Database database, Runnable release) {}
