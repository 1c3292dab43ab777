/// The commands that read and write keys. They follow Redis 7.2, including the text of errors and
/// the order in which arguments and types are checked.
@NullMarked
package dev.varve.server.redis.data;

import org.jspecify.annotations.NullMarked;
