package dev.varve.backup;

import dev.varve.format.StoreFileName;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The names of files in a directory of backups.
sealed interface BackupFileName {
  /// What a backup has.
  record Manifest(long backup) implements BackupFileName {
    @Override
    public String toString() {
      return String.format(Locale.ROOT, "backup-%010d.manifest", backup);
    }
  }

  /// The manifest of the log that was archived after a backup.
  record Archive(long backup) implements BackupFileName {
    @Override
    public String toString() {
      return String.format(Locale.ROOT, "backup-%010d.archive", backup);
    }
  }

  /// Marks the history that ends with this backup as retired.
  record Retired(long backup) implements BackupFileName {
    @Override
    public String toString() {
      return String.format(Locale.ROOT, "backup-%010d.retired", backup);
    }
  }

  /// Parts that a backup added, of one file of its store.
  record Data(long backup, int file) implements BackupFileName {
    @Override
    public String toString() {
      return String.format(Locale.ROOT, "backup-%010d-%06d.data", backup, file);
    }
  }

  /// The lock of whoever changes the directory.
  record Lock() implements BackupFileName {
    @Override
    public String toString() {
      return StoreFileName.LOCK;
    }
  }

  /// A manifest that is being written, or was when that was cut short.
  record Temporary() implements BackupFileName {}

  /// None of Varve's.
  record Foreign() implements BackupFileName {}

  /// What a name stands for.
  static BackupFileName parse(String name) {
    if (name.equals(StoreFileName.LOCK)) {
      return new Lock();
    }
    if (name.endsWith(StoreFileName.TEMPORARY_SUFFIX)) {
      String plain = name.substring(0, name.length() - StoreFileName.TEMPORARY_SUFFIX.length());
      BackupFileName finished = parse(plain);
      return finished instanceof Manifest
              || finished instanceof Archive
              || finished instanceof Retired
          ? new Temporary()
          : new Foreign();
    }
    Matcher matcher = Patterns.NAME.matcher(name);
    BackupFileName parsed = new Foreign();
    if (matcher.matches()) {
      try {
        long backup = Long.parseLong(matcher.group(1));
        if (matcher.group(2) != null) {
          parsed = new Data(backup, Integer.parseInt(matcher.group(2)));
        } else if (name.endsWith(".retired")) {
          parsed = new Retired(backup);
        } else {
          parsed = name.endsWith(".archive") ? new Archive(backup) : new Manifest(backup);
        }
      } catch (NumberFormatException tooLarge) {
        return parsed;
      }
    }
    return name.equals(parsed.toString()) ? parsed : new Foreign();
  }

  /** Compiled once. */
  final class Patterns {
    private static final Pattern NAME =
        Pattern.compile("backup-(\\d{10,})(?:-(\\d{6,})\\.data|\\.manifest|\\.archive|\\.retired)");

    private Patterns() {}
  }
}
