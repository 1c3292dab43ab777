/// Reloads a running server's configuration, and reports its incidents.
@NullMarked
package dev.varve.server.admin;

import org.jspecify.annotations.NullMarked;
