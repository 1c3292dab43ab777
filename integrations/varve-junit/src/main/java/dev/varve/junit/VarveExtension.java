package dev.varve.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.session.Session;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/// Sets up a database once, and gives each test a clone of it.
///
/// Register it in a static field, which several classes may share. Tests and their lifecycle
/// methods can declare parameters of the types [TestDatabase], `DataSource` and `Connection`. A
/// `BeforeAll` method gets the class's own clone, from which its tests then start.
///
/// @threads safe; tests may run in parallel
public final class VarveExtension
    implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {
  /// A step that prepares the database, such as a migration.
  @FunctionalInterface
  public interface Setup {
    /// Changes the database. An exception fails every test that uses it.
    void run(TestDatabase database) throws Exception;
  }

  /// JUnit closes only the first of these interfaces before 5.13, and later prefers the second.
  @SuppressWarnings("deprecation")
  private record Closer(Runnable action)
      implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    @Override
    public void close() {
      action.run();
    }
  }

  private final @Nullable Path directory;
  private final List<Setup> steps;
  private final Template template;

  /// By the unique id of their context.
  private final Scopes running;

  /// Creates an extension whose database starts empty, and rejects what PostgreSQL rejects. Its
  /// connections are those of pgJDBC.
  public VarveExtension() {
    this(null, List.of());
  }

  /// The same as [#VarveExtension()].
  public static VarveExtension throughPgJdbc() {
    return new VarveExtension();
  }

  private VarveExtension(@Nullable Path directory, List<Setup> steps) {
    this.directory = directory;
    this.steps = steps;
    template = new Template(directory, steps);
    running = new Scopes(template);
  }

  /// Returns a copy whose database starts with the data of a store on disk. The store is opened
  /// read-only, and neither changed nor copied.
  public VarveExtension withStore(Path directory) {
    return new VarveExtension(directory, steps);
  }

  /// Returns a copy with a further step.
  public VarveExtension withSetup(Setup step) {
    return new VarveExtension(directory, Stream.concat(steps.stream(), Stream.of(step)).toList());
  }

  /// Returns a copy with a further step, which runs a SQL script in UTF-8 from the class path. It
  /// can be the output of `pg_dump`.
  public VarveExtension withScript(String resource) {
    return withSetup(database -> runScript(database, resource));
  }

  static void runScript(TestDatabase database, String resource) throws IOException, SQLException {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    try (InputStream in = loader.getResourceAsStream(resource.replaceFirst("^/", ""))) {
      if (in == null) {
        throw new FileNotFoundException(resource + " is not on the class path");
      }
      byte[] bytes = in.readAllBytes();
      String script = new String(bytes, UTF_8).replaceFirst("^\uFEFF", "");
      if (DumpScript.isDump(script)) {
        try (Session session = database.database().session()) {
          new DumpScript(session, new ByteArrayInputStream(bytes)).run();
        }
      } else {
        database.execute(script);
      }
    } catch (SQLException e) {
      throw new SQLException(resource + ": " + e.getMessage(), e.getSQLState(), e);
    }
  }

  /// Returns the database of the running test, or between tests that of their class.
  ///
  /// @throws IllegalStateException if none is running, or if several are and this is not the thread
  ///   of one
  public TestDatabase current() {
    return running.current();
  }

  /// Returns a source whose connections go to the [#current] database. It suits an object that
  /// outlives a test, such as a Spring context. Do not pool its connections.
  public DataSource dataSource() {
    return new UrlDataSource(running::sharedUrl);
  }

  private synchronized Scope scope(ExtensionContext context) {
    String id = context.getUniqueId();
    if (running.find(id) == null) {
      Scope parent = enclosing(context);
      // An extension in an instance field sees only one test.
      boolean single = parent == null && context.getTestMethod().isPresent();
      onEnd(single ? context : context.getRoot(), template, template::close);
      onEnd(context, running.start(id, parent), () -> running.end(id));
    }
    return requireNonNull(running.find(id));
  }

  private @Nullable Scope enclosing(ExtensionContext context) {
    ExtensionContext parent = context.getParent().orElse(null);
    Scope scope = parent == null ? null : running.find(parent.getUniqueId());
    return parent == null || scope != null ? scope : enclosing(parent);
  }

  private static void onEnd(ExtensionContext context, Object key, Runnable action) {
    ExtensionContext.Store store =
        context.getStore(ExtensionContext.Namespace.create(VarveExtension.class));
    if (store.get(key) == null) {
      store.put(key, new Closer(action));
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    var _ = scope(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    var _ = scope(context);
  }

  /// A constructor's parameter then belongs to the test, unless all tests share the instance.
  @Override
  public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
    return ExtensionContextScope.TEST_METHOD;
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    // An annotation such as @Autowired or @Mock asks for another resolver.
    return type == TestDatabase.class
        || ((type == DataSource.class || type == Connection.class)
            && parameter.getAnnotatedElement().getAnnotations().length == 0);
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    TestDatabase database = scope(context).database();
    Class<?> type = parameter.getParameter().getType();
    try {
      return type == TestDatabase.class
          ? database
          : type == DataSource.class
              ? database.dataSource()
              : database.dataSource().getConnection();
    } catch (SQLException e) {
      throw new ParameterResolutionException("cannot connect to the test database", e);
    }
  }
}
