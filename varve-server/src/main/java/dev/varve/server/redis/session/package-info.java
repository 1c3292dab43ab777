/// Client sessions: their state, the commands that change it, and the dispatch of their requests.
/// Unless a class says otherwise, it is used on the shard's thread only.
@NullMarked
package dev.varve.server.redis.session;

import org.jspecify.annotations.NullMarked;
