/// Coordinates commands and transactions that span shards.
@NullMarked
package dev.varve.server.transaction;

import org.jspecify.annotations.NullMarked;
