/// Backups and verification of a running store, on a schedule or on request.
@NullMarked
package dev.varve.server.maintenance;

import org.jspecify.annotations.NullMarked;
