package dev.varve.sql.storage.remote;

import dev.varve.sql.shard.MessageReader;
import java.util.List;

/// A step of a request to a data shard. It starts with its code and the id of its table.
public enum RowOperation {
  INSERT(1),
  INSERT_OR_CONFLICT(2),
  INSERT_UNLESS_PRESENT(3),
  CLAIM(4),
  UPDATE(5),
  DELETE(6),
  LOCK(7),
  SETTLE(8),
  SCAN(9),
  /// Stores a row that a schema change has converted.
  COPY(10),
  SET_ENTRIES(11),
  FILL_INDEX(12),
  VALIDATE_NOT_NULL(13),
  VALIDATE_CHECK(14),
  VALIDATE_FOREIGN_KEY(15),
  REKEY(16),
  SIZE(17),
  FIND(18),
  GET(19),
  OPEN_TIMES(20),
  NEXT_PAGE(21),
  /// The steps of a `RowTransfer`.
  TAKE(22),
  PUT(23),
  COUNT(24),
  /// Stores the updated rows of a reference table whose keys were taken.
  PLACE_DISPLACED(25),
  /// Announces that a later change of the statement may supply a missing parent.
  EXPECT_PARENTS(26),
  /// Runs one level of the actions that refer to a reference table.
  RUN_ACTIONS(27),
  /// Names the columns that have new values in the following copies. The default is all.
  REWRITE(28),
  /// Precedes `CLAIM` or `LOCK`, and says how it treats a changed row.
  ON_CHANGE(29),
  /// Returns a page of a `Departure`.
  DEPART(30),
  /// Applies such a page.
  ARRIVE(31),
  /// Writes the bulk of a move ahead of its commit.
  SEAL_EARLY(32),
  /// Takes a step of a `BandConversion`.
  CONVERT(33),
  /// Inserts valid rows in their stored form.
  INSERT_STORED(34),
  VERIFY(35);

  private static final List<RowOperation> ALL = List.of(values());

  public final int code;

  RowOperation(int code) {
    this.code = code;
  }

  public static RowOperation of(int code) {
    if (code < 1 || code > ALL.size()) {
      throw MessageReader.malformed();
    }
    return ALL.get(code - 1);
  }
}
