/// The files of backups that are taken shard by shard; see `docs/format/cluster-backup.md`.
@NullMarked
package dev.varve.cluster.backup;

import org.jspecify.annotations.NullMarked;
