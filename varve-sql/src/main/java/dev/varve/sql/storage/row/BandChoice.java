package dev.varve.sql.storage.row;

/// What a search without the distribution value in its key reads of a table with [Bands].
///
/// @param mask the bands that can have wanted rows
/// @param sorted whether the rows must come in the index's order
public record BandChoice(int mask, boolean sorted) {
  /// Reads as if the table had no bands.
  public static final BandChoice MERGED = new BandChoice(Bands.ALL, true);

  /// Reads all bands, one after another.
  public static final BandChoice UNSORTED = new BandChoice(Bands.ALL, false);
}
