/// Logs clients in as the server's users or as SQL roles, whichever protocol they speak.
@NullMarked
package dev.varve.server.login;

import org.jspecify.annotations.NullMarked;
