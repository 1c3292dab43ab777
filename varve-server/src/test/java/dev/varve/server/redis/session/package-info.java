/// Tests.
@NullMarked
package dev.varve.server.redis.session;

import org.jspecify.annotations.NullMarked;
