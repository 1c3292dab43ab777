/// Who a session is, and which names it sees.
@NullMarked
package dev.varve.sql.identity;

import org.jspecify.annotations.NullMarked;
