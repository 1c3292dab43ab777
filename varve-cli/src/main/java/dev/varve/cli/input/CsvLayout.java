package dev.varve.cli.input;

import java.util.List;
import java.util.Set;

/// The detected structure of delimited text.
///
/// @param header the header's cells as written, or an empty list if there is no header
/// @param names a unique name for every field of a row
/// @param spacers the indexes of unnamed columns that are empty in the sampled rows
record CsvLayout(
    char delimiter,
    boolean quotes,
    boolean trim,
    List<String> header,
    List<String> names,
    Set<Integer> spacers) {}
