/// The types of dates, times and intervals, with their zones and text forms.
@NullMarked
package dev.varve.sql.type.time;

import org.jspecify.annotations.NullMarked;
