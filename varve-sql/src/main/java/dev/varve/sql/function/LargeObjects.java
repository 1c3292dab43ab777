package dev.varve.sql.function;

import dev.varve.sql.catalog.Grants;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The large objects as one statement sees them, without checks of privileges. A statement sees its
/// own changes at once.
public interface LargeObjects {
  /// The size of the pieces in which the data is stored.
  int PAGE_BYTES = 2048;

  /// An object's metadata.
  ///
  /// @param version counts the changes
  record Header(long oid, long size, Grants grants, @Nullable String comment, long version) {
    /// Returns a copy with other privileges.
    public Header with(Grants value) {
      return new Header(oid, size, value, comment, version);
    }

    /// Returns a copy with another size.
    public Header withSize(long value) {
      return new Header(oid, value, grants, comment, version);
    }

    /// Returns a copy with another comment.
    public Header withComment(@Nullable String value) {
      return new Header(oid, size, grants, value, version);
    }
  }

  /// An open object, until its transaction ends.
  final class Descriptor {
    public final long oid;

    public final boolean writable;
    public long position;

    public Descriptor(long oid, boolean writable) {
      this.oid = oid;

      this.writable = writable;
    }
  }

  /// Returns the transaction's descriptors by number; closed ones are null.
  List<@Nullable Descriptor> descriptors();

  /// Returns an object's header, or null.
  @Nullable Header find(long oid);

  /// Returns all headers in the order of their identifiers.
  Iterator<Header> all();

  /// Returns the headers that have a comment.
  Iterator<Header> commented();

  /// Keeps others from changing an object, and returns its header or null.
  @Nullable Header lock(long oid);

  /// Stores the header of a locked object.
  void put(Header header);

  /// Returns bytes that lie within an object's size. Those never written are zero.
  byte[] read(long oid, long offset, int length);

  /// Writes to a locked object, which grows if necessary.
  void write(Header header, long offset, byte[] data);

  /// Changes the size of a locked object.
  void truncate(Header header, long size);

  /// Deletes a locked object.
  void delete(Header header);

  /// Copies all objects into a new database.
  void copyTo(int database);

  /// Deletes all objects.
  default void deleteAll() {
    all().forEachRemaining(header -> delete(require(lock(header.oid()), header.oid())));
  }

  /// Returns the header, or throws if it is null.
  static Header require(@Nullable Header header, long oid) {
    if (header == null) {
      throw new SqlException(SqlState.UNDEFINED_OBJECT, "large object " + oid + " does not exist");
    }
    return header;
  }
}
