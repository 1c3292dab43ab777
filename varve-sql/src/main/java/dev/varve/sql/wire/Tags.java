package dev.varve.sql.wire;

import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Statement;
import java.util.Locale;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The names by which PostgreSQL reports completed statements.
public final class Tags {
  private Tags() {}

  /// Returns a statement's tag, without its row count.
  public static String of(Statement statement) {
    return switch (statement) {
      case Query _ -> "SELECT";
      case Statement.Insert _ -> "INSERT 0";
      case Statement.Update _ -> "UPDATE";
      case Statement.Delete _ -> "DELETE";
      case Statement.Merge _ -> "MERGE";
      case Statement.Explain _ -> "EXPLAIN";
      case Statement.Begin begin -> begin.start() ? "START TRANSACTION" : "BEGIN";
      case Statement.Commit _ -> "COMMIT";
      case Statement.Rollback _ -> "ROLLBACK";
      case Statement.PrepareTransaction _ -> "PREPARE TRANSACTION";
      case Statement.FinishPrepared finish ->
          finish.commit() ? "COMMIT PREPARED" : "ROLLBACK PREPARED";
      case Statement.Savepoint _ -> "SAVEPOINT";
      case Statement.Release _ -> "RELEASE";
      case Statement.SetTransaction _, Statement.SetOption _, Statement.SetSnapshot _ -> "SET";
      case Statement.SetConstraints _ -> "SET CONSTRAINTS";
      case Statement.Reset _ -> "RESET";
      case Statement.Show _ -> "SHOW";
      case Statement.Copy _ -> "COPY";
      case Statement.Deallocate deallocate ->
          deallocate.name() == null ? "DEALLOCATE ALL" : "DEALLOCATE";
      case Statement.Discard discard -> "DISCARD " + discard.what().toUpperCase(Locale.ROOT);
      case Statement.Use _ -> "USE";
      case Statement.Listen _ -> "LISTEN";
      case Statement.Unlisten _ -> "UNLISTEN";
      case Statement.Notify _ -> "NOTIFY";
      case Statement.Prepare _ -> "PREPARE";
      case Statement.Execute _ -> "EXECUTE";
      case Statement.Declare _ -> "DECLARE CURSOR";
      case Statement.Fetch fetch -> fetch.move() ? "MOVE" : "FETCH";
      case Statement.CloseCursor close ->
          close.cursor() == null ? "CLOSE CURSOR ALL" : "CLOSE CURSOR";
      case Statement.Do _ -> "DO";
      case Statement.Call _ -> "CALL";
      case Statement.LockTable _ -> "LOCK TABLE";
      case Ddl.CreateTable _ -> "CREATE TABLE";
      case Ddl.CreateView _ -> "CREATE VIEW";
      case Ddl.CreateSequence _ -> "CREATE SEQUENCE";
      case Ddl.AlterSequence _ -> "ALTER SEQUENCE";
      case Ddl.CreateIndex _ -> "CREATE INDEX";
      case Ddl.Drop drop -> "DROP " + drop.kind().sql();
      case Ddl.Alter alter -> "ALTER " + alter.kind().sql();
      case Ddl.OfCatalog catalog -> catalog.command().tag();
      case Ddl.Truncate _ -> "TRUNCATE TABLE";
      case Ddl.Analyze analyze -> analyze.tag();
    };
  }

  /// Returns the change of the schema that a statement makes, or null.
  public static @Nullable Ddl definition(Statement statement) {
    if (statement instanceof Statement.Execute execute && execute.into() != null) {
      return new Ddl.OfCatalog(execute.into());
    }
    return statement instanceof Ddl ddl ? ddl : null;
  }

  /// Returns the tag for a number of rows. It does not keep the syntax tree.
  public static LongFunction<String> counting(Statement statement) {
    Ddl ddl = definition(statement);
    if (ddl instanceof Ddl.OfCatalog(CatalogCommand.ChangeComments change)) {
      return count -> change.tag() + " " + count;
    }
    if (ddl instanceof Ddl.OfCatalog(CatalogCommand.CreateFromQuery create)) {
      String empty = create.kind() == Ddl.ObjectKind.TABLE ? "CREATE TABLE AS" : create.tag();
      return create.withData() ? count -> "SELECT " + count : _ -> empty;
    }
    boolean counts =
        statement instanceof Query
            || statement instanceof Statement.Dml
            || statement instanceof Statement.Fetch
            || statement instanceof Statement.Copy;
    String name = of(statement);
    return count -> counts ? name + " " + count : name;
  }
}
