package dev.varve.sql.jdbc;

import java.util.Base64;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;

/// An XA identifier. Its text is pgJDBC's, so either driver can finish the other's transactions.
///
/// @param global in Base64, like `branch`
record BranchId(int format, String global, String branch) implements Xid {
  static BranchId of(Xid xid) {
    Base64.Encoder encoder = Base64.getEncoder();
    return new BranchId(
        xid.getFormatId(),
        encoder.encodeToString(xid.getGlobalTransactionId()),
        encoder.encodeToString(xid.getBranchQualifier()));
  }

  /// Returns null for a name that XA has not given.
  static @Nullable BranchId parse(String name) {
    String[] parts = name.split("_", -1);
    try {
      BranchId id =
          parts.length == 3
              ? of(new BranchId(Integer.parseInt(parts[0]), parts[1], parts[2]))
              : null;
      return id != null && id.toString().equals(name) ? id : null;
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  @Override
  public int getFormatId() {
    return format;
  }

  @Override
  public byte[] getGlobalTransactionId() {
    return Base64.getDecoder().decode(global);
  }

  @Override
  public byte[] getBranchQualifier() {
    return Base64.getDecoder().decode(branch);
  }

  @Override
  public String toString() {
    return format + "_" + global + "_" + branch;
  }
}
