package dev.varve.kv;

/// Identifies the directory of a store, so that a plain copy can notice that it is one before it
/// takes messages that are meant for its original. A clone of a whole disk has the same place.
///
/// @param fileKey the file system's key of the directory
/// @param created when the directory was created, or empty if that is unknown
public record Place(String fileKey, String path, String created) {
  /// The place of a store that is not in the operating system's files.
  public static final Place NONE = new Place("", "", "");

  /// Reads the result of [#text].
  public static Place parse(String text) {
    String[] time = text.split("\0", 2);
    String[] file = time[0].split("\n", 2);
    return new Place(file[0], file[file.length - 1], time.length == 2 ? time[1] : "");
  }

  /// Returns the stored form.
  public String text() {
    return fileKey + "\n" + path + "\0" + created;
  }

  /// Returns whether a later place is the same directory, though perhaps moved or mounted again. A
  /// move keeps the file key, and some file systems change that when they are mounted.
  public boolean isSame(Place later) {
    if (created.isEmpty()) {
      return fileKey.equals(later.fileKey) || path.equals(later.path);
    }
    // The time is also unknown if the directory has not changed since its creation.
    return later.created.isEmpty() ? fileKey.equals(later.fileKey) : created.equals(later.created);
  }
}
