/// The entry point to SQL: a `Database` on a store, and its sessions.
@NullMarked
package dev.varve.sql.session;

import org.jspecify.annotations.NullMarked;
