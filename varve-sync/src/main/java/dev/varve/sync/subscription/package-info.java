/// Runs `CREATE SUBSCRIPTION`: copies the tables of a publisher and applies their changes.
@NullMarked
package dev.varve.sync.subscription;

import org.jspecify.annotations.NullMarked;
