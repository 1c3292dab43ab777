package dev.varve.sql.function.state;

import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Securable;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.LargeObjects;
import dev.varve.sql.function.LargeObjects.Descriptor;
import dev.varve.sql.function.LargeObjects.Header;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// The functions that create, read and change large objects.
final class LargeObjectFunctions {
  private static final int READ = 0x40000;
  private static final int WRITE = 0x20000;
  private static final long SIZE_MAX = (long) Integer.MAX_VALUE * LargeObjects.PAGE_BYTES;
  private static final int DESCRIPTORS_MAX = 100_000;

  private LargeObjectFunctions() {}

  static void addTo(Builtins table) {
    addWriting(table, "lo_creat(integer) oid", a -> create(a, 0).oid());
    addWriting(table, "lo_create(oid) oid", a -> create(a, a.integer(0)).oid());
    addWriting(
        table,
        "lo_from_bytea(oid, bytea) oid",
        a -> {
          Header header = create(a, a.integer(0));
          write(a, header, 0, (byte[]) a.get(1));
          return header.oid();
        });
    addWriting(
        table,
        "lo_unlink(oid) integer",
        a -> {
          objects(a).delete(locked(a, a.integer(0), Privilege.OWNER));
          objects(a)
              .descriptors()
              .replaceAll(open -> open != null && open.oid == a.integer(0) ? null : open);
          return 1L;
        });
    addWriting(
        table,
        "lo_put(oid, bigint, bytea) void",
        a -> {
          write(a, locked(a, a.integer(0), Privilege.UPDATE), a.integer(1), (byte[]) a.get(2));
          return SessionFunctions.VOID;
        });
    table.add(
        "lo_get(oid) bytea",
        a -> read(a, found(a, a.integer(0), Privilege.SELECT), 0, Long.MAX_VALUE),
        VOLATILE);
    table.add(
        "lo_get(oid, bigint, integer) bytea",
        a ->
            read(
                a,
                found(a, a.integer(0), Privilege.SELECT),
                position(a.integer(1)),
                position(a.integer(2))),
        VOLATILE);
    addWriting(table, "lo_open(oid, integer) integer", LargeObjectFunctions::open);
    addWriting(
        table,
        "lo_close(integer) integer",
        a -> {
          var _ = descriptor(a);
          objects(a).descriptors().set((int) a.integer(0), null);
          return 0L;
        });
    addWriting(table, "loread(integer, integer) bytea", LargeObjectFunctions::readNext);
    addWriting(table, "lowrite(integer, bytea) integer", LargeObjectFunctions::writeNext);
    for (String width : List.of("", "64")) {
      String type = width.isEmpty() ? "integer" : "bigint";
      addWriting(
          table,
          "lo_lseek%s(integer, %s, integer) %s".formatted(width, type, type),
          LargeObjectFunctions::seek);
      addWriting(table, "lo_tell%s(integer) %s".formatted(width, type), LargeObjectFunctions::tell);
      addWriting(
          table,
          "lo_truncate%s(integer, %s) integer".formatted(width, type),
          a -> {
            objects(a).truncate(writable(a), position(a.integer(1)));
            return 0L;
          });
    }
  }

  private static void addWriting(Builtins table, String declaration, ScalarFunction.Body body) {
    table.add(declaration, body, VOLATILE, ScalarFunction.Trait.TRANSACTIONAL);
  }

  private static LargeObjects objects(Arguments a) {
    return a.context().session().largeObjects();
  }

  private static Header create(Arguments a, long wanted) {
    LargeObjects objects = objects(a);
    long oid = wanted;
    while (oid == 0 || objects.lock(oid) != null) {
      if (wanted != 0) {
        throw new SqlException(
            SqlState.UNIQUE_VIOLATION, "large object " + wanted + " already exists");
      }
      oid = ThreadLocalRandom.current().nextInt(1 << 24, Integer.MAX_VALUE);
    }
    Header header =
        new Header(
            oid,
            0,
            a.context()
                .rights()
                .forNew(
                    Securable.LARGE_OBJECT, a.context().schema().path().database(), Namespace.ROOT),
            null,
            0);
    objects.put(header);
    return header;
  }

  private static Header found(Arguments a, long oid, Privilege privilege) {
    Header header = LargeObjects.require(objects(a).find(oid), oid);
    if (!a.context()
        .rights()
        .allows(a.context().caller().user(), header.grants(), Securable.LARGE_OBJECT, privilege)) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for large object " + oid);
    }
    return header;
  }

  private static Header locked(Arguments a, long oid, Privilege privilege) {
    var _ = found(a, oid, privilege);
    return LargeObjects.require(objects(a).lock(oid), oid);
  }

  private static long open(Arguments a) {
    boolean writes = (a.integer(1) & WRITE) != 0;
    if ((a.integer(1) & (READ | WRITE)) == 0) {
      throw Builtins.invalid("invalid flags for opening a large object: " + a.integer(1));
    }
    var _ = found(a, a.integer(0), Privilege.SELECT);
    if (writes) {
      if (a.context().settings().get(SettingTable.TRANSACTION_READ_ONLY)) {
        throw new SqlException(
            SqlState.READ_ONLY_SQL_TRANSACTION, "cannot write in a read-only transaction");
      }
      var _ = found(a, a.integer(0), Privilege.UPDATE);
    }
    List<@Nullable Descriptor> all = objects(a).descriptors();
    int number = all.indexOf(null);
    if (number < 0) {
      if (all.size() == DESCRIPTORS_MAX) {
        throw new SqlException(
            SqlState.PROGRAM_LIMIT_EXCEEDED,
            "a transaction can have at most " + DESCRIPTORS_MAX + " large objects open");
      }
      number = all.size();
      all.add(null);
    }
    all.set(number, new Descriptor(a.integer(0), writes));
    return number;
  }

  private static Descriptor descriptor(Arguments a) {
    List<@Nullable Descriptor> all = objects(a).descriptors();
    Descriptor found =
        a.integer(0) >= 0 && a.integer(0) < all.size() ? all.get((int) a.integer(0)) : null;
    if (found == null) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT, "invalid large-object descriptor: " + a.integer(0));
    }
    return found;
  }

  private static Header header(Arguments a, Descriptor open) {
    return LargeObjects.require(objects(a).find(open.oid), open.oid);
  }

  private static Header writable(Arguments a) {
    Descriptor open = descriptor(a);
    if (!open.writable) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "large object descriptor " + a.integer(0) + " was not opened for writing");
    }
    return LargeObjects.require(objects(a).lock(open.oid), open.oid);
  }

  private static byte[] readNext(Arguments a) {
    Descriptor open = descriptor(a);
    byte[] data = read(a, header(a, open), open.position, Math.max(0, a.integer(1)));
    open.position += data.length;
    return data;
  }

  private static byte[] read(Arguments a, Header header, long offset, long limit) {
    long length = Math.clamp(header.size() - offset, 0, limit);
    Builtins.checkSize(a, length);
    return objects(a).read(header.oid(), offset, (int) length);
  }

  private static long writeNext(Arguments a) {
    byte[] data = (byte[]) a.get(1);
    write(a, writable(a), descriptor(a).position, data);
    descriptor(a).position += data.length;
    return data.length;
  }

  private static void write(Arguments a, Header header, long offset, byte[] data) {
    var _ = position(position(offset) + data.length);
    objects(a).write(header, offset, data);
  }

  private static long seek(Arguments a) {
    Descriptor open = descriptor(a);
    long base =
        switch ((int) a.integer(2)) {
          case 0 -> 0;
          case 1 -> open.position;
          case 2 -> header(a, open).size();
          default -> throw Builtins.invalid("invalid whence setting: " + a.integer(2));
        };
    open.position = position(base + a.integer(1));
    return tell(a);
  }

  private static long tell(Arguments a) {
    long position = descriptor(a).position;
    if (position > Integer.MAX_VALUE && a.resultType().equals(SqlType.INTEGER)) {
      throw new SqlException(
          SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "the position needs the 64-bit function");
    }
    return position;
  }

  private static long position(long value) {
    if (value < 0 || value > SIZE_MAX) {
      throw Builtins.invalid("invalid position or length in a large object: " + value);
    }
    return value;
  }
}
