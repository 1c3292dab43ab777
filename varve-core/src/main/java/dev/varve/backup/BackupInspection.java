package dev.varve.backup;

import dev.varve.format.Envelope;
import dev.varve.format.FileKind;
import dev.varve.fs.FileSystem;
import dev.varve.fs.OpenMode;
import dev.varve.fs.StoreFile;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.FileInspection.Item;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Describes files of backups.
public final class BackupInspection {
  private BackupInspection() {}

  /// Describes a manifest, or data of which only manifests know what it is.
  ///
  /// @throws IOException when the device refuses
  public static void describe(
      FileSystem fs,
      Path path,
      Envelope envelope,
      int itemsMax,
      Map<String, String> properties,
      List<Item> items,
      List<String> problems)
      throws IOException {
    if (envelope.kind() == FileKind.BACKUP_DATA) {
      properties.put("backup", "" + envelope.scope());
      properties.put("file", "" + envelope.number());
      return;
    }
    try (StoreFile file = fs.open(path, OpenMode.READ)) {
      byte[] bytes = new byte[Math.toIntExact(file.size())];
      file.readFully(0, MemorySegment.ofArray(bytes));
      BackupManifest manifest =
          BackupManifest.decode(path, bytes, envelope.scope(), envelope.number());
      properties.put("backup", "" + manifest.number());
      properties.put("as of commit", "" + manifest.sequence());
      properties.put("files", "" + manifest.files().size());
      properties.put("bytes", "" + manifest.bytes());
      properties.put("bytes that were new", "" + manifest.addedBytes());
      for (BackupFile each : manifest.files().stream().limit(itemsMax).toList()) {
        long added =
            each.parts().stream().filter(part -> part.backup() == manifest.number()).count();
        items.add(
            new Item(
                0,
                0,
                each.name(),
                each.length()
                    + " bytes in "
                    + each.parts().size()
                    + " parts, "
                    + added
                    + " of them new"));
      }
    } catch (CorruptionException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
  }
}
