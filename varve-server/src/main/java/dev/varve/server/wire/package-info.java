/// The RESP2 and RESP3 encodings of requests and replies.
@NullMarked
package dev.varve.server.wire;

import org.jspecify.annotations.NullMarked;
