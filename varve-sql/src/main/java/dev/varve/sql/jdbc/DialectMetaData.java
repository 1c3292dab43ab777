package dev.varve.sql.jdbc;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.syntax.EscapeFunctions;
import dev.varve.sql.syntax.Parser;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.RowIdLifetime;
import java.sql.SQLException;

/// The names, limits and conventions that [DatabaseMetaData] reports. A limit of 0 means none.
abstract class DialectMetaData extends FeatureMetaData {
  final JdbcConnection connection;

  DialectMetaData(JdbcConnection connection) {
    this.connection = connection;
  }

  private int databaseVersion(int part) {
    return Integer.parseInt(getDatabaseProductVersion().split("\\D", -1)[part]);
  }

  @Override
  public String getDatabaseProductName() {
    return "Varve";
  }

  @Override
  public String getDriverName() {
    return "Varve JDBC";
  }

  @Override
  public String getDatabaseProductVersion() {
    return VarveDriver.VERSION;
  }

  @Override
  public String getDriverVersion() {
    return VarveDriver.VERSION;
  }

  @Override
  public int getDriverMajorVersion() {
    return VarveDriver.version(0);
  }

  @Override
  public int getDatabaseMajorVersion() {
    return databaseVersion(0);
  }

  @Override
  public int getDriverMinorVersion() {
    return VarveDriver.version(1);
  }

  @Override
  public int getDatabaseMinorVersion() {
    return databaseVersion(1);
  }

  @Override
  public int getJDBCMajorVersion() {
    return 4;
  }

  @Override
  public int getJDBCMinorVersion() {
    return 2;
  }

  @Override
  public String getIdentifierQuoteString() {
    return "\"";
  }

  @Override
  public String getSearchStringEscape() {
    return "\\";
  }

  @Override
  public String getSQLKeywords() {
    return "ILIKE,LIMIT,OFFSET,RETURNING";
  }

  @Override
  public String getUserName() throws SQLException {
    return String.valueOf(connection.query("SELECT session_user").getFirst().getFirst());
  }

  @Override
  public String getNumericFunctions() {
    return EscapeFunctions.NUMERIC;
  }

  @Override
  public String getStringFunctions() {
    return EscapeFunctions.STRING;
  }

  @Override
  public String getSystemFunctions() {
    return EscapeFunctions.SYSTEM;
  }

  @Override
  public String getTimeDateFunctions() {
    return EscapeFunctions.TIME;
  }

  @Override
  public String getExtraNameCharacters() {
    return "";
  }

  @Override
  public String getSchemaTerm() {
    return "schema";
  }

  @Override
  public String getProcedureTerm() {
    return "procedure";
  }

  @Override
  public String getCatalogTerm() {
    return "database";
  }

  @Override
  public String getCatalogSeparator() {
    return ".";
  }

  @Override
  public int getDefaultTransactionIsolation() {
    return Connection.TRANSACTION_READ_COMMITTED;
  }

  @Override
  public int getResultSetHoldability() {
    return ResultSet.HOLD_CURSORS_OVER_COMMIT;
  }

  @Override
  public int getSQLStateType() {
    return sqlStateSQL;
  }

  @Override
  public RowIdLifetime getRowIdLifetime() {
    return RowIdLifetime.ROWID_UNSUPPORTED;
  }

  @Override
  public int getMaxColumnNameLength() {
    return Parser.MAX_NAME_LENGTH;
  }

  @Override
  public int getMaxCursorNameLength() {
    return Parser.MAX_NAME_LENGTH;
  }

  @Override
  public int getMaxSchemaNameLength() {
    return Parser.MAX_NAME_LENGTH;
  }

  @Override
  public int getMaxProcedureNameLength() {
    return Parser.MAX_NAME_LENGTH;
  }

  @Override
  public int getMaxCatalogNameLength() {
    return Parser.MAX_NAME_LENGTH;
  }

  @Override
  public int getMaxTableNameLength() {
    return Parser.MAX_NAME_LENGTH;
  }

  @Override
  public int getMaxUserNameLength() {
    return Parser.MAX_NAME_LENGTH;
  }

  @Override
  public int getMaxStatementLength() {
    return Parser.MAX_LENGTH;
  }

  @Override
  public int getMaxColumnsInIndex() {
    return Table.COLUMNS_MAX;
  }

  @Override
  public int getMaxColumnsInTable() {
    return Table.COLUMNS_MAX;
  }

  @Override
  public int getMaxBinaryLiteralLength() {
    return 0;
  }

  @Override
  public int getMaxCharLiteralLength() {
    return 0;
  }

  @Override
  public int getMaxColumnsInGroupBy() {
    return 0;
  }

  @Override
  public int getMaxColumnsInOrderBy() {
    return 0;
  }

  @Override
  public int getMaxColumnsInSelect() {
    return 0;
  }

  @Override
  public int getMaxConnections() {
    return 0;
  }

  @Override
  public int getMaxIndexLength() {
    return 0;
  }

  @Override
  public int getMaxRowSize() {
    return 0;
  }

  @Override
  public int getMaxStatements() {
    return 0;
  }

  @Override
  public int getMaxTablesInSelect() {
    return 0;
  }

  @Override
  public boolean allTablesAreSelectable() {
    return true;
  }

  @Override
  public boolean nullsAreSortedHigh() {
    return true;
  }

  @Override
  public boolean usesLocalFiles() {
    return true;
  }

  @Override
  public boolean storesLowerCaseIdentifiers() {
    return true;
  }

  @Override
  public boolean nullPlusNonNullIsNull() {
    return true;
  }

  @Override
  public boolean isCatalogAtStart() {
    return true;
  }

  @Override
  public boolean doesMaxRowSizeIncludeBlobs() {
    return true;
  }

  @Override
  public boolean locatorsUpdateCopy() {
    return true;
  }

  @Override
  public boolean generatedKeyAlwaysReturned() {
    return true;
  }

  @Override
  public boolean allProceduresAreCallable() {
    return true;
  }

  @Override
  public boolean nullsAreSortedLow() {
    return false;
  }

  @Override
  public boolean nullsAreSortedAtStart() {
    return false;
  }

  @Override
  public boolean nullsAreSortedAtEnd() {
    return false;
  }

  @Override
  public boolean usesLocalFilePerTable() {
    return false;
  }

  @Override
  public boolean storesUpperCaseIdentifiers() {
    return false;
  }

  @Override
  public boolean storesMixedCaseIdentifiers() {
    return false;
  }

  @Override
  public boolean storesUpperCaseQuotedIdentifiers() {
    return false;
  }

  @Override
  public boolean storesLowerCaseQuotedIdentifiers() {
    return false;
  }

  @Override
  public boolean storesMixedCaseQuotedIdentifiers() {
    return false;
  }

  @Override
  public boolean dataDefinitionCausesTransactionCommit() {
    return false;
  }

  @Override
  public boolean dataDefinitionIgnoredInTransactions() {
    return false;
  }

  @Override
  public boolean ownUpdatesAreVisible(int type) {
    return false;
  }

  @Override
  public boolean ownDeletesAreVisible(int type) {
    return false;
  }

  @Override
  public boolean ownInsertsAreVisible(int type) {
    return false;
  }

  @Override
  public boolean othersUpdatesAreVisible(int type) {
    return false;
  }

  @Override
  public boolean othersDeletesAreVisible(int type) {
    return false;
  }

  @Override
  public boolean othersInsertsAreVisible(int type) {
    return false;
  }

  @Override
  public boolean updatesAreDetected(int type) {
    return false;
  }

  @Override
  public boolean deletesAreDetected(int type) {
    return false;
  }

  @Override
  public boolean insertsAreDetected(int type) {
    return false;
  }

  @Override
  public boolean autoCommitFailureClosesAllResultSets() {
    return false;
  }
}
