package dev.varve.sql.type;

/// A named type whose values are those of a base type that satisfy the domain's constraints. The
/// catalog holds the constraints, and [TypeContext#checkDomain] applies them.
///
/// @param name as written in SQL, quoted where needed
/// @param base may be another domain
public record DomainType(String name, int oid, int arrayOid, SqlType base) {
  /// Returns the type of a column or cast that names this domain.
  public SqlType type() {
    return new SqlType(base.kind(), base.precision(), base.scale(), base.definition(), this);
  }
}
