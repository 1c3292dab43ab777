package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.Rel;

/// An executable plan with its estimates. One unit of cost is the time to scan one row.
///
/// @param startup the part of the cost that precedes the first row
/// @param ordered whether the rows are in the order of the [Goal] that the plan was made for
record Candidate(Rel plan, double rows, double cost, double startup, boolean ordered) {}
