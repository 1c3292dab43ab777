/// Replies and errors of the Redis protocol, independent of their wire encoding.
@NullMarked
package dev.varve.server.reply;

import org.jspecify.annotations.NullMarked;
