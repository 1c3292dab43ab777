/// Splits a bound statement on distributed tables into fragments that shards run, and the rest,
/// which the coordinator runs. See `docs/internals/distributed-queries.md`.
@NullMarked
package dev.varve.sql.plan.distribute;

import org.jspecify.annotations.NullMarked;
