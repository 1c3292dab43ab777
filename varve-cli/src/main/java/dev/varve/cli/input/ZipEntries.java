package dev.varve.cli.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;

/// The entries of an open zip file. The JDK reads only files of the default file system, so Commons
/// Compress reads the others, such as an encrypted upload.
record ZipEntries(List<? extends ZipEntry> all, Opener opener, Closeable file) {
  interface Opener {
    InputStream open(ZipEntry entry) throws IOException;
  }

  /// @throws ZipException if the archive is corrupt, or has a password or an unusual compression
  static ZipEntries of(Path path) throws IOException {
    if (!path.getFileSystem().equals(FileSystems.getDefault())) {
      return ofChannel(Files.newByteChannel(path));
    }
    ZipFile zip;
    try {
      zip = new ZipFile(path.toFile());
    } catch (ZipException _) {
      // Old archives have names that are not UTF-8.
      zip = new ZipFile(path.toFile(), ISO_8859_1);
    }
    return new ZipEntries(zip.stream().toList(), zip::getInputStream, zip);
  }

  private static ZipEntries ofChannel(SeekableByteChannel channel) throws IOException {
    try {
      var zip =
          org.apache.commons.compress.archivers.zip.ZipFile.builder()
              .setSeekableByteChannel(channel)
              .get();
      List<ZipArchiveEntry> entries = Collections.list(zip.getEntries());
      for (ZipArchiveEntry entry : entries) {
        if (entry.getGeneralPurposeBit().usesEncryption()
            || (entry.getMethod() != ZipEntry.STORED && entry.getMethod() != ZipEntry.DEFLATED)) {
          throw new ZipException("an entry is encrypted, or has another compression method");
        }
      }
      return new ZipEntries(entries, entry -> zip.getInputStream((ZipArchiveEntry) entry), zip);
    } catch (IOException | IllegalArgumentException e) {
      channel.close();
      ZipException invalid = new ZipException(e.getMessage());
      invalid.initCause(e);
      throw invalid;
    }
  }
}
