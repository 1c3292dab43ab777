/// Redis's serialization (RDB): one value for `DUMP` and `RESTORE`, function libraries, and whole
/// files. Values are read and written in pieces, so that they may exceed memory.
@NullMarked
package dev.varve.server.redis.dump;

import org.jspecify.annotations.NullMarked;
