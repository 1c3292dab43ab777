/// All file I/O goes through [FileSystem]. [OsFileSystem] uses the operating system,
/// [MemoryFileSystem] simulates crashes ([CrashImage]), and [FaultFileSystem] injects faults
/// ([FaultRule]). Open a store on the last two to test how your code handles power loss and disk
/// errors.
@NullMarked
package dev.varve.fs;

import org.jspecify.annotations.NullMarked;
