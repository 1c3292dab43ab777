package dev.varve.kv;

/// The disk space of a store, as measured by [Store#diskSpace].
///
/// @param capacityBytes how large the directory could become: its size plus the free space of the
///   volume, or [StoreOptions#disk] if that is less
/// @param usedBytes the size of the files in the directory
/// @param reserveBytes the part of the capacity that is kept for deletes, flushes and compactions
/// @param availableBytes the space left for new data, after the reserve and pending flushes. A
///   write needs twice its size. At 0 the store reclaims space, and rejects writes if that does not
///   help
public record DiskSpace(
    long capacityBytes, long usedBytes, long reserveBytes, long availableBytes) {}
