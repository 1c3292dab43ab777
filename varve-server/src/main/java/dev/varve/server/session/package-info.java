/// Client sessions: dispatch, transactions, blocking, pub/sub and the commands that are not about
/// Redis data. Unless a class says otherwise, it is used on the shard's thread only.
@NullMarked
package dev.varve.server.session;

import org.jspecify.annotations.NullMarked;
