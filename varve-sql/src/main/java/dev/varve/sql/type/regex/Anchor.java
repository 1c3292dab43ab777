package dev.varve.sql.type.regex;

/// A condition on the characters around a position.
enum Anchor {
  TEXT_START,
  TEXT_END,
  LINE_START,
  LINE_END,
  WORD_START,
  WORD_END,
  BOUNDARY,
  NO_BOUNDARY;

  /// What an anchor can tell about a neighbouring character.
  enum Side {
    NOTHING(0),
    NEWLINE(1),
    WORD(2),
    OTHER(3);

    final int index;

    Side(int index) {
      this.index = index;
    }

    /// Classifies a code point; -1 stands for the edge of the text.
    static Side of(int c) {
      return c < 0 ? NOTHING : c == '\n' ? NEWLINE : CharSet.isWord(c) ? WORD : OTHER;
    }
  }

  boolean holds(Side before, Side after) {
    return switch (this) {
      case TEXT_START -> before == Side.NOTHING;
      case TEXT_END -> after == Side.NOTHING;
      case LINE_START -> before == Side.NOTHING || before == Side.NEWLINE;
      case LINE_END -> after == Side.NOTHING || after == Side.NEWLINE;
      case WORD_START -> before != Side.WORD && after == Side.WORD;
      case WORD_END -> before == Side.WORD && after != Side.WORD;
      case BOUNDARY -> (before == Side.WORD) != (after == Side.WORD);
      case NO_BOUNDARY -> (before == Side.WORD) == (after == Side.WORD);
    };
  }
}
