/// The commands that generate and change master keys, and encrypt a store.
@NullMarked
package dev.varve.cli.encryption;

import org.jspecify.annotations.NullMarked;
