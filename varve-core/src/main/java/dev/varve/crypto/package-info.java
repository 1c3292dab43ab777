/// AES-256-GCM for records, blocks and slots; `docs/format/encryption.md` has the bytes.
@NullMarked
package dev.varve.crypto;

import org.jspecify.annotations.NullMarked;
