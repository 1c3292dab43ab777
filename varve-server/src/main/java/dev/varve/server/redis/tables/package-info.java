/// The table functions through which SQL reads Redis data.
@NullMarked
package dev.varve.server.redis.tables;

import org.jspecify.annotations.NullMarked;
