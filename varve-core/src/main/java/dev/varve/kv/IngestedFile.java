package dev.varve.kv;

/// A sorted file that a bulk-load commit adds to a keyspace.
///
/// @param number its file's number within its keyspace
/// @param fileBytes its length
/// @param entries how many entries it has
/// @param seed a random value that distinguishes files with the same number
public record IngestedFile(long number, long fileBytes, long entries, long seed) {
  public IngestedFile {
    if (number < 1 || fileBytes < 1 || entries < 1) {
      throw new IllegalArgumentException("no file has number " + number);
    }
  }
}
