/// The write path: evaluates tasks on one thread, commits their writes in batches, and releases
/// their results once the writes are durable.
@NullMarked
package dev.varve.server.writepath;

import org.jspecify.annotations.NullMarked;
