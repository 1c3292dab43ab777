/// Brings the state that sync stored in earlier releases to the current form.
@NullMarked
package dev.varve.sync.upgrade;

import org.jspecify.annotations.NullMarked;
