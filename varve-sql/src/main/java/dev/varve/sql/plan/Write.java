package dev.varve.sql.plan;

import dev.varve.sql.catalog.Privilege;

/// A privilege that a statement needs on a table or view that it changes.
///
/// @param relation the entry's id
/// @param through the id of the view that passes the change on, or 0 if the statement names it
public record Write(int relation, Privilege privilege, int through) {}
