/// The RESP2 and RESP3 encodings of requests and replies.
@NullMarked
package dev.varve.server.redis.wire;

import org.jspecify.annotations.NullMarked;
