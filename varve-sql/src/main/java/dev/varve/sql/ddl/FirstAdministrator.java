package dev.varve.sql.ddl;

import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Role.Attribute;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.schema.SchemaEditor;
import dev.varve.sql.syntax.Name;
import java.util.EnumSet;

/// Creates the role for the first unknown user that connects in process, so that an application's
/// own user name needs no set-up.
public final class FirstAdministrator {
  private FirstAdministrator() {}

  /// Creates the role, unless another name has come first.
  public static void create(StatementContext context, FunctionRegistry functions, String name) {
    DdlContext ddl = new DdlContext(context, new SchemaEditor(context), functions);
    ddl.editor().lockDatabaseSettings();
    if (!DatabaseSettings.main(ddl.schema().catalog()).rolesMustExist()) {
      RoleDefinitions roles = new RoleDefinitions(ddl);
      roles.create(new Name(name, 0), EnumSet.complementOf(EnumSet.of(Attribute.EXTERNAL)));
      roles.requireRolesToExist();
    }
  }
}
