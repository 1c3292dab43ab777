package dev.varve.adapters;

import org.hibernate.boot.model.FunctionContributions;
import org.hibernate.boot.model.TypeContributions;
import org.hibernate.dialect.DatabaseVersion;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.dialect.PostgreSQLDriverKind;
import org.hibernate.dialect.function.CommonFunctionFactory;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolutionInfo;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolver;
import org.hibernate.service.ServiceRegistry;
import org.hibernate.type.SqlTypes;
import org.hibernate.type.descriptor.jdbc.JdbcType;
import org.hibernate.type.descriptor.jdbc.spi.JdbcTypeRegistry;
import org.jspecify.annotations.Nullable;

/// Hibernate's dialect for the embedded driver: PostgreSQL's, except that a `@Lob` is a `text` or
/// `bytea` column. A large object would remain after its row is changed or deleted.
public final class HibernateDialect extends PostgreSQLDialect {
  /// Creates the dialect.
  public HibernateDialect() {
    super(DatabaseVersion.make(EmbeddedDriver.postgreSqlVersion()), PostgreSQLDriverKind.OTHER);
  }

  @Override
  protected String columnType(int code) {
    return switch (code) {
      case SqlTypes.BLOB -> "bytea";
      case SqlTypes.CLOB, SqlTypes.NCLOB -> "text";
      default -> super.columnType(code);
    };
  }

  @Override
  public void contributeTypes(TypeContributions contributions, ServiceRegistry services) {
    super.contributeTypes(contributions, services);
    JdbcTypeRegistry types = contributions.getTypeConfiguration().getJdbcTypeRegistry();
    types.addDescriptor(new LobJdbcType(SqlTypes.BLOB));
    types.addDescriptor(new LobJdbcType(SqlTypes.CLOB));
    types.addDescriptor(new LobJdbcType(SqlTypes.NCLOB));
  }

  /// Also accepts the `oid` column of a schema that was written for PostgreSQL.
  @Override
  public boolean equivalentTypes(int mapped, int found) {
    boolean isLob = mapped == SqlTypes.BLOB || mapped == SqlTypes.CLOB || mapped == SqlTypes.NCLOB;
    return super.equivalentTypes(mapped, found) || (isLob && found == SqlTypes.BIGINT);
  }

  @Override
  public JdbcType resolveSqlTypeDescriptor(
      String name, int code, int precision, int scale, JdbcTypeRegistry registry) {
    return super.resolveSqlTypeDescriptor(
        EmbeddedDriver.postgreSqlArrayName(name), code, precision, scale, registry);
  }

  /// Replaces the functions that would read a large object.
  @Override
  public void initializeFunctionRegistry(FunctionContributions contributions) {
    super.initializeFunctionRegistry(contributions);
    CommonFunctionFactory functions = new CommonFunctionFactory(contributions);
    functions.length_characterLength();
    functions.octetLength();
    functions.bitLength();
  }

  /// Selects the dialect for a connection of the embedded driver.
  public static final class Resolver implements DialectResolver {
    private static final long serialVersionUID = 1;

    /// Creates the service.
    public Resolver() {}

    @Override
    public @Nullable Dialect resolveDialect(DialectResolutionInfo info) {
      return EmbeddedDriver.PRODUCT.equals(info.getDatabaseName())
              || (info.getDatabaseMetadata() != null
                  && EmbeddedDriver.isLenientPgJdbc(info.getDatabaseMetadata()))
          ? new HibernateDialect()
          : null;
    }
  }
}
