/// Takes in the data of another Redis server: from RDB files, or by following it as a replica.
@NullMarked
package dev.varve.server.redis.migration;

import org.jspecify.annotations.NullMarked;
