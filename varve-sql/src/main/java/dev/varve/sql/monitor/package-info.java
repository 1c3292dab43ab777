/// What operators observe: incidents, temporary files, scans and the progress of long work.
@NullMarked
package dev.varve.sql.monitor;

import org.jspecify.annotations.NullMarked;
