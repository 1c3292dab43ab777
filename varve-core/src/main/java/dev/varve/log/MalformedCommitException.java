package dev.varve.log;

/// What a visitor throws at a record that is sound and holds no commit that a store makes. The one
/// who shows the records knows where it stands, and reports it as damage.
public final class MalformedCommitException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String expected;
  private final String found;

  /// @param expected what the commit should hold
  /// @param found what it holds
  public MalformedCommitException(String expected, String found) {
    super("expected " + expected + ", found " + found);
    this.expected = expected;
    this.found = found;
  }

  String expected() {
    return expected;
  }

  String found() {
    return found;
  }
}
