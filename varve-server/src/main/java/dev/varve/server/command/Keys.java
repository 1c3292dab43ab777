package dev.varve.server.command;

import java.util.ArrayList;
import java.util.List;

/// Locates the keys among a command's arguments, for ACL checks, routing and `COMMAND`.
///
/// @param first the position of the first key at a fixed position, or 0 if there is none
/// @param last the position of the last such key; negative positions count from the end
/// @param movable whether only `finder` can locate all keys
public record Keys(int first, int last, int step, boolean movable, Finder finder) {
  public static final Keys NONE = new Keys(0, 0, 0, false, (args, found) -> {});

  /// The ACL key permissions that a command requires.
  public enum Access {
    /// Either permission: the command reveals only metadata, such as a length.
    ANY,
    READ,
    WRITE,
    READ_WRITE
  }

  /// A key at position `index` of the arguments.
  public record Use(int index, Access access) {}

  /// Adds the keys of a call with valid arity. Never throws: the command reports bad arguments.
  @FunctionalInterface
  public interface Finder {
    void find(Args args, List<Use> found);
  }

  /// Returns the keys of a call with valid arity.
  public List<Use> find(Args args) {
    List<Use> found = new ArrayList<>(2);
    finder.find(args, found);
    return found;
  }

  public static Keys at(int index, Access access) {
    return range(index, index, 1, access);
  }

  public static Keys range(int first, int last, int step, Access access) {
    return new Keys(
        first,
        last,
        step,
        false,
        (args, found) -> {
          int end = last < 0 ? args.size() + last : last;
          for (int i = first; i <= end; i += step) {
            found.add(new Use(i, access));
          }
        });
  }

  /// Describes keys that follow their count, which is at `index`.
  public static Keys counted(int index, Access access) {
    return foundBy(
        (args, found) -> {
          long count = Numbers.isLong(args.get(index)) ? args.integer(index) : 0;
          for (int i = 1; i <= count && index + i < args.size(); i++) {
            found.add(new Use(index + i, access));
          }
        });
  }

  public static Keys foundBy(Finder finder) {
    return new Keys(0, 0, 0, true, finder);
  }

  /// Combines these keys with those that follow them.
  public Keys and(Keys next) {
    return new Keys(
        first,
        next.movable ? last : next.last,
        step,
        movable || next.movable,
        (args, found) -> {
          finder.find(args, found);
          next.finder.find(args, found);
        });
  }
}
