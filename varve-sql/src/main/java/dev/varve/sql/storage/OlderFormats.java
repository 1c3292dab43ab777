package dev.varve.sql.storage;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.SqlType;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Presents data that the upgrade has not converted in today's form. That is the data of a
/// read-only store, of a follower before its leader's upgrade, and of prepared transactions.
public interface OlderFormats {
  /// Returns a store's catalog, whatever its format is.
  ///
  /// @param ids allocates the ids that the format lacks
  Catalog catalog(CatalogRecords records, IntSupplier ids);

  /// Decodes an entry of the catalog format 2.
  Entry entry(byte[] record, LongFunction<@Nullable SqlType> types);

  /// Converts the header of a segment that has another format, or throws if that is unknown.
  byte[] segment(byte[] header);

  /// Converts a time series' expiry clock, or returns it unchanged if its version is unknown.
  byte[] expiryClock(byte[] record);

  /// Converts a synced table's record of lost rows, which has version 1.
  byte[] syncLosses(byte[] record);

  /// Converts the record of a synced name, which has version 1.
  byte[] syncName(byte[] record);

  /// Converts the record of version 1 that lists the columns with which a table has been sent.
  byte[] syncSelection(byte[] record, Table table);
}
