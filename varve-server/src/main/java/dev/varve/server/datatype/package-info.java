/// Stores Redis keys and values in a shard's tables. `docs/format/server-data.md` has the layout.
///
/// All classes run on the shard's thread. An [Entry] and the values that wrap it live for one
/// command, which must not change a key through two entries at once.
@NullMarked
package dev.varve.server.datatype;

import org.jspecify.annotations.NullMarked;
