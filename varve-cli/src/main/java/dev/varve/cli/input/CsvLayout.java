package dev.varve.cli.input;

import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// The detected structure of delimited text.
///
/// @param header the header's cells as written, or an empty list if there is no header
/// @param quotedHeader the indexes of the header's cells that were in quotes
/// @param subheaders the rows between the header and the data, such as units
/// @param names a unique name for every field of a row
/// @param spacers the indexes of unnamed columns that are empty in the sampled rows
public record CsvLayout(
    char delimiter,
    boolean quotes,
    boolean trim,
    List<String> header,
    BitSet quotedHeader,
    List<List<String>> subheaders,
    List<String> names,
    Set<Integer> spacers) {
  /// Returns whether a row with this many fields has one for each column.
  boolean fits(int size) {
    return size == names.size()
        || (size < names.size() && IntStream.range(size, names.size()).allMatch(spacers::contains));
  }

  /// Returns whether every cell of the header was in quotes.
  public boolean isHeaderQuoted() {
    return !header.isEmpty() && quotedHeader.cardinality() == header.size();
  }
}
