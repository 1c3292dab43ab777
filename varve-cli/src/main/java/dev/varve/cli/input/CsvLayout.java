package dev.varve.cli.input;

import java.util.BitSet;
import java.util.List;
import java.util.Set;

/// The detected structure of delimited text.
///
/// @param header the header's cells as written, or an empty list if there is no header
/// @param quotedHeader the indexes of the header's cells that were in quotes
/// @param names a unique name for every field of a row
/// @param spacers the indexes of unnamed columns that are empty in the sampled rows
public record CsvLayout(
    char delimiter,
    boolean quotes,
    boolean trim,
    List<String> header,
    BitSet quotedHeader,
    List<String> names,
    Set<Integer> spacers) {
  /// Returns whether every cell of the header was in quotes.
  public boolean isHeaderQuoted() {
    return !header.isEmpty() && quotedHeader.cardinality() == header.size();
  }
}
