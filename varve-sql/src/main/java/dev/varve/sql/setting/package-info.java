/// The settings of a session, and the notices that it has for its client.
@NullMarked
package dev.varve.sql.setting;

import org.jspecify.annotations.NullMarked;
