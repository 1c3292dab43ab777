package dev.varve.cli.input;

import dev.varve.cli.text.Nearest;
import dev.varve.kv.UsageException;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/// A zip archive whose entries are read as streams. Their names are never used as paths.
public final class ZipArchive implements Closeable {
  private static final int NAMES_SHOWN = 10;

  /// Formats that are zip archives, by an entry that each has.
  private static final Map<String, String> DOCUMENTS =
      Map.of(
          "META-INF/manifest.xml", "an OpenDocument file",
          "xl/workbook.bin", "an xlsb workbook",
          "word/document.xml", "a Word document",
          "ppt/presentation.xml", "a PowerPoint presentation",
          "Index/Document.iwa", "a Numbers or Pages document");

  private final ZipEntries zip;
  private final String name;

  /// Opens a file, which messages call `name`.
  public ZipArchive(Path file, String name) throws IOException {
    this.name = name;
    try {
      zip = ZipEntries.of(file);
    } catch (ZipException e) {
      String reason = String.valueOf(e.getMessage());
      if (reason.contains("encrypted") || reason.contains("compression method")) {
        throw new UsageException(
            name + " is a zip archive with a password or an unusual compression; unpack it first",
            e);
      }
      throw corrupt(e);
    }
  }

  private IOException corrupt(@Nullable Exception cause) {
    return new IOException("the zip data of " + name + " is truncated or corrupt", cause);
  }

  /// Returns whether the archive is an xlsx workbook.
  public boolean isWorkbook() {
    return has("\\[Content_Types]\\.xml|xl/_rels/.*")
        && has("(xl/)?workbook\\d*\\.xml|xl/_rels/[^/]*\\.xml\\.rels");
  }

  private boolean has(String pattern) {
    Pattern wanted = Pattern.compile("/?(" + pattern + ")", Pattern.CASE_INSENSITIVE);
    return files().stream()
        .anyMatch(entry -> wanted.matcher(entry.getName().replace('\\', '/')).matches());
  }

  /// Returns the entries that are not directories.
  public List<? extends ZipEntry> files() {
    return zip.all().stream().filter(entry -> !entry.isDirectory()).toList();
  }

  /// Returns the named entry, or else the only file, or else the only one with a known extension.
  /// Hidden files, such as those that macOS adds, do not count.
  public ZipEntry choose(@Nullable String wanted, Predicate<String> isData) {
    DOCUMENTS.forEach(
        (marker, kind) -> {
          if (files().stream().anyMatch(entry -> entry.getName().equals(marker))) {
            throw new UsageException(name + " is " + kind + "; save its data as xlsx or CSV");
          }
        });
    List<String> names =
        files().stream()
            .map(ZipEntry::getName)
            .filter(each -> !each.matches("(?s)__MACOSX/.*|(.*/)?\\.[^/]*"))
            .toList();
    List<String> data =
        names.stream()
            .filter(wanted == null ? isData : each -> each.endsWith("/" + wanted))
            .toList();
    if (wanted != null && names.contains(wanted)) {
      return entry(wanted);
    }
    if (data.size() == 1 || (wanted == null && names.size() == 1)) {
      return entry((data.isEmpty() ? names : data).getFirst());
    }
    if (wanted != null) {
      throw new UsageException(
          name + " has no entry '" + wanted + "'; " + Nearest.hint(wanted, names));
    }
    if (names.isEmpty()) {
      throw new UsageException(name + " is an empty zip archive");
    }
    List<String> shown = data.isEmpty() ? names : data;
    throw new UsageException(
        name
            + " holds several files; choose one with --entry: "
            + String.join(", ", shown.subList(0, Math.min(shown.size(), NAMES_SHOWN)))
            + (shown.size() > NAMES_SHOWN ? ", ..." : ""));
  }

  /// Of entries with one name, the last counts.
  private ZipEntry entry(String wanted) {
    return files().stream().filter(entry -> entry.getName().equals(wanted)).toList().getLast();
  }

  /// Opens an entry. The stream fails at its end if the checksum differs.
  public InputStream open(ZipEntry entry) throws IOException {
    try {
      return new Verified(zip.opener().open(entry), entry.getCrc());
    } catch (ZipException e) {
      throw corrupt(e);
    }
  }

  private final class Verified extends CheckedInputStream {
    private final long expected;

    Verified(InputStream in, long expected) {
      super(in, new CRC32());
      this.expected = expected;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int count;
      try {
        count = super.read(bytes, offset, length);
      } catch (EOFException | ZipException e) {
        throw corrupt(e);
      }
      if (count < 0 && getChecksum().getValue() != expected) {
        throw corrupt(null);
      }
      return count;
    }
  }

  @Override
  public void close() throws IOException {
    zip.file().close();
  }
}
