/// The password hashes of `pgcrypto`. Their cost is chosen by the caller and can be days, so they
/// check for cancellation.
@NullMarked
package dev.varve.sql.function.crypt;

import org.jspecify.annotations.NullMarked;
