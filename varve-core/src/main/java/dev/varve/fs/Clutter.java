package dev.varve.fs;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;

/// Recognizes the files that operating systems and tools leave in any directory. A directory with
/// nothing else counts as empty, and Varve neither reads nor deletes them.
public final class Clutter {
  /// In lower case.
  private static final Set<String> NAMES =
      Set.of(
          // Linux and NAS devices
          "lost+found",
          ".directory",
          ".snapshot",
          ".snapshots",
          ".zfs",
          "@eadir",
          "#recycle",
          // macOS
          ".ds_store",
          ".apdisk",
          ".documentrevisions-v100",
          ".fseventsd",
          ".localized",
          ".metadata_never_index",
          ".spotlight-v100",
          ".temporaryitems",
          ".trashes",
          ".volumeicon.icns",
          "icon\r",
          // Windows
          "desktop.ini",
          "thumbs.db",
          "ehthumbs.db",
          "$recycle.bin",
          "system volume information",
          // Version control and backup tools
          ".gitkeep",
          ".gitignore",
          ".keep",
          ".nobackup",
          "cachedir.tag");

  private Clutter() {}

  /// Returns whether a name is such a file's. That includes `._NAME`, in which macOS keeps the
  /// attributes of `NAME` on other file systems and in archives.
  public static boolean matches(String name) {
    return name.startsWith("._")
        || name.startsWith(".Trash-")
        || NAMES.contains(name.toLowerCase(Locale.ROOT));
  }

  /// Returns whether the last name of a path is such a file's.
  public static boolean matches(Path path) {
    return matches(String.valueOf(path.getFileName()));
  }
}
