/// The commands that describe and administer a cluster.
@NullMarked
package dev.varve.server.redis.cluster;

import org.jspecify.annotations.NullMarked;
