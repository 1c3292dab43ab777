/// Copies rows to another shard or layout while their writers continue.
@NullMarked
package dev.varve.sql.storage.transfer;

import org.jspecify.annotations.NullMarked;
