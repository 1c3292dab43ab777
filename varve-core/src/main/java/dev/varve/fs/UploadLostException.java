package dev.varve.fs;

import java.nio.file.FileSystemException;

/// Object storage has discarded the parts of a [PendingFile]. The file does not exist, and can be
/// written again from its start.
public final class UploadLostException extends FileSystemException {
  /// How often a backup tries to upload one file.
  public static final int ATTEMPTS_MAX = 3;

  private static final long serialVersionUID = 1L;

  /// @param url the file that was being written
  public UploadLostException(String url) {
    super(
        url,
        null,
        "the service discarded the unfinished upload; try again, and check the bucket's rules for"
            + " incomplete uploads");
  }
}
