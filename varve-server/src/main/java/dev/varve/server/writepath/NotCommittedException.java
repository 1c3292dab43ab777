package dev.varve.server.writepath;

/// Fails the future of a [Committer] when the batch certainly has no effect and may be retried.
public final class NotCommittedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public NotCommittedException(String message) {
    super(message, null, false, false);
  }
}
