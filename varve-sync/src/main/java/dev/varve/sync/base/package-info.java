/// Applies devices' messages and answers their requests, in the function `sync_receive`.
@NullMarked
package dev.varve.sync.base;

import org.jspecify.annotations.NullMarked;
