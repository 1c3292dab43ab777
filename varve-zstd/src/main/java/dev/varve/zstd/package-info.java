/// Zstandard through the reference library: [ZstdCodec] for blocks, which a store finds as a
/// service, and [ZstdStream] for files. The native library is loaded when either is first created,
/// so an application that never meets Zstandard gets no warning about native access.
@NullMarked
package dev.varve.zstd;

import org.jspecify.annotations.NullMarked;
