/// Sends tables from devices to a base. [dev.varve.sync.Sync] runs on a device, and
/// [dev.varve.sync.SyncExtension] receives on the base.
@NullMarked
package dev.varve.sync;

import org.jspecify.annotations.NullMarked;
