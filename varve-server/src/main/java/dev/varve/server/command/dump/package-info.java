/// Redis's serialization of one value (RDB), as `DUMP` and `RESTORE` use it.
@NullMarked
package dev.varve.server.command.dump;

import org.jspecify.annotations.NullMarked;
