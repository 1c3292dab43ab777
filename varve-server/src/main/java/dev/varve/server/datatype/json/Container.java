package dev.varve.server.datatype.json;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A long array or object whose elements or members are stored apart, so that one can be read or
/// changed without the others. The text of a member is its name, a colon and its value.
public interface Container {
  /// An element or a member.
  ///
  /// @param text has empty brackets in place of a value that is a container itself
  record Item(byte[] text, @Nullable Container value) {}

  boolean isObject();

  /// Returns the number of items.
  int size();

  /// Returns the length of the whole text.
  int length();

  /// Returns the whole text, and accounts for its memory.
  byte[] text();

  Item get(int index);

  /// Returns the position of an object's member, or -1.
  int indexOf(byte[] quotedName);

  /// Replaces an item. A member must keep its name.
  void set(int index, byte[] text);

  /// Changes the container that is an item's value.
  void change(int index, Consumer<Container> action);

  /// Inserts an element, or adds a member at the end.
  void insert(int index, byte[] text);

  /// Removes a range of items, without its end.
  void remove(int from, int to);
}
