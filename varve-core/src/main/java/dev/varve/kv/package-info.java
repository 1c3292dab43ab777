/// The key-value API: [Store], [Keyspace], [Cursor], [WriteBatch], [Snapshot], options, statistics
/// and exceptions.
///
/// **Keys** are 1 B to 64 KiB and sort as unsigned bytes. **Values** are 0 B to 1 GiB. Argument
/// arrays are copied, and the caller owns returned arrays unless stated otherwise.
///
/// **A missing value is null**, never an exception. Nullable parameters and results are annotated.
///
/// **Errors** are [VarveException]s, or [NullPointerException] for a null that is not allowed.
@NullMarked
package dev.varve.kv;

import org.jspecify.annotations.NullMarked;
