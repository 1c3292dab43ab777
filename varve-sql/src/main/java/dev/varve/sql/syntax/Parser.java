package dev.varve.sql.syntax;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Strict;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Turns SQL text into syntax trees. Every failure is an `SqlException`.
public final class Parser {
  /// The name of the main database.
  public static final String DATABASE = "varve";

  /// The most characters in one statement.
  public static final int MAX_LENGTH = 16 << 20;

  /// The most characters in a name.
  public static final int MAX_NAME_LENGTH = 128;

  /// The deepest nesting of expressions, subqueries and joins.
  public static final int MAX_NESTING = 200;

  /// The longest chain of operators other than `AND` and `OR`, counting the nesting around it.
  public static final int MAX_CHAIN = 500;

  /// The most parameters in one statement.
  public static final int MAX_PARAMETERS = 65_535;

  private static final Set<String> KEYWORDS =
      Stream.concat(
              Tokens.RESERVED.stream(),
              Tokens.words(
                  """
                  call comment copy deallocate declare discard execute listen lock merge
                      notify prepare refresh reindex reset revoke unlisten vacuum
                      add against alter analyze auto_increment begin by cascade column commit conflict delete
                  describe drop engine escape exists explain filter following if index indexes insert interval
                  isolation key latest level match nothing nulls over partition preceding range recursive
                  release rename rollback rows savepoint set show tables transaction truncate unbounded update
                  values view within\
                  """)
                  .stream())
          .collect(Collectors.toUnmodifiableSet());

  private static final Pattern ROLE_WORD =
      Pattern.compile("(?i)\\b(create|alter)\\b[^;]{0,200}?\\b(role|user|group)\\b");
  private static final Pattern SUBSCRIPTION_WORD =
      Pattern.compile("(?i)\\b(create|alter)\\b[^;]{0,200}?\\bsubscription\\b");
  private static final Pattern STRING_START = Pattern.compile("['$]");
  private static final Pattern PASSWORD_WORD = Pattern.compile("(?i)\\bpassword\\b");

  private final Tokens in;
  private final QueryParser queries;

  private Parser(String sql, LongConsumer memory) {
    this(sql, memory, false);
  }

  private Parser(String sql, LongConsumer memory, boolean strict) {
    in = new Tokens(strict ? LongNames.cutAll(sql) : sql, 0, memory);
    in.strict = strict;
    queries = new QueryParser(in);
  }

  /// Parses one statement, which may end in a semicolon.
  public static Parsed parse(String sql) {
    return parse(sql, _ -> {});
  }

  /// Parses one statement, and reports the changes in the estimated size of its tree as it goes.
  public static Parsed parse(String sql, LongConsumer memory) {
    return parse(new Parser(sql, memory), sql);
  }

  /// Like [#parse(String, LongConsumer)]. A strict statement has its names cut, and only the syntax
  /// of PostgreSQL and of Varve's own features.
  public static Parsed parse(String sql, LongConsumer memory, boolean strict) {
    return parse(new Parser(sql, memory, strict), sql);
  }

  /// Parses a routine's statement, in which the query of `CREATE TABLE AS` can have parameters.
  public static Statement parseInRoutine(String sql, LongConsumer memory) {
    Parser parser = new Parser(sql, memory, Strict.isOn());
    parser.in.inRoutine = true;
    return parse(parser, sql).statement();
  }

  private static Parsed parse(Parser parser, String sql) {
    Statement statement = QueryTableParser.lifted(parser.finish(parser.statement()));
    parser.in.report();
    return new Parsed(statement, sql, parser.in.parameterCount(), parser.in.database);
  }

  /// Parses one expression.
  public static Expr parseExpression(String sql) {
    Parser parser = new Parser(sql, _ -> {});
    return parser.finish(parser.queries.exprs.expression());
  }

  /// Parses a statement or an expression, and returns the places of its expressions.
  public static Spans spans(String sql, boolean isExpression) {
    Parser parser = new Parser(sql, _ -> {});
    Spans spans = new Spans();
    parser.in.spans = spans;
    var _ = isExpression ? parser.finish(parser.queries.exprs.expression()) : parse(parser, sql);
    return spans;
  }

  /// Parses the name of a type.
  public static TypeName parseType(String sql) {
    Parser parser = new Parser(sql, _ -> {});
    return parser.finish(TypeParser.parse(parser.in));
  }

  /// Returns the meaning of a call of a built-in SQL/JSON function, or null for other calls.
  public static @Nullable Expr expand(Expr.Call call) {
    return SqlJsonParser.expand(call);
  }

  /// Splits a script at its semicolons and omits empty statements.
  public static List<String> split(String script) {
    List<String> statements = new ArrayList<>();
    for (Splitter splitter = new Splitter(script); splitter.hasNext(); ) {
      statements.add(splitter.next());
    }
    return statements;
  }

  /// Returns whether the text is blank or ends in a semicolon, ignoring comments.
  public static boolean isComplete(String text) {
    Lexer lexer = new Lexer(text);
    boolean complete = true;
    StatementEnd end = new StatementEnd();
    for (Token token = lexer.next(); token.kind() != Token.Kind.END; token = lexer.next()) {
      complete = end.isAt(token);
    }
    return complete;
  }

  /// Returns text for logs: without what follows the word `PASSWORD` in a statement about a role,
  /// or the start of a string in one about a subscription, also inside a string.
  public static String redact(String text) {
    return cut(cut(text, ROLE_WORD, PASSWORD_WORD), SUBSCRIPTION_WORD, STRING_START);
  }

  private static String cut(String text, Pattern statement, Pattern beforeSecret) {
    Matcher start = statement.matcher(text);
    Matcher last = beforeSecret.matcher(text);
    return start.find() && last.find(start.end())
        ? text.substring(0, last.end()) + " (redacted)"
        : text;
  }

  /// Returns the common keywords in lower case, for completion.
  public static Set<String> keywords() {
    return KEYWORDS;
  }

  /// Returns whether a lower-case word is a name only in double quotes.
  public static boolean isReserved(String word) {
    return Tokens.RESERVED.contains(word);
  }

  /// Returns a name as SQL text, in double quotes if it needs them.
  public static String quote(String name) {
    boolean plain = !name.isEmpty();
    for (int i = 0; plain && i < name.length(); i++) {
      char c = name.charAt(i);
      plain = (c >= 'a' && c <= 'z') || c == '_' || (i > 0 && c >= '0' && c <= '9');
    }
    return plain && !isReserved(name) ? name : '"' + name.replace("\"", "\"\"") + '"';
  }

  private <T> T finish(T result) {
    boolean ended = in.at(";");
    while (in.at(";")) {
      in.next();
    }
    if (in.peek().kind() != Token.Kind.END) {
      throw ended && result instanceof Statement
          ? in.error(
              SqlState.SYNTAX_ERROR, "cannot insert multiple commands into a prepared statement")
          : in.expected("the end of the statement");
    }
    return result;
  }

  private Statement statement() {
    if (DescriptionParser.isNext(in)) {
      return new Ddl.OfCatalog(DescriptionParser.parse(in));
    }
    if (in.at("select") || in.at("insert") || in.at("update") || in.at("delete") || in.at("with")) {
      return queryOrDml(true);
    }
    if (in.at("create") && (in.peek(1).is("table") || in.peek(1).is("index"))) {
      return requireNonNull(new CatalogParser(in, queries).statement());
    }
    if (in.at("explain")) {
      return explain(in.next().start());
    }
    if (in.accept("copy")) {
      return new CopyParser(in, queries, () -> queryOrDml(false)).statement();
    }
    Statement statement = new RoutineParser(in, queries).statement(() -> queryOrDml(false));
    statement = statement == null ? new PolicyParser(in, queries).statement() : statement;
    statement = statement == null ? new ReplicationParser(in, queries).statement() : statement;
    statement = statement == null ? new EventTriggerParser(in).statement() : statement;
    statement = statement == null ? new ObjectParser(in, queries).statement() : statement;
    statement = statement == null ? new AccessParser(in).statement() : statement;
    statement = statement == null ? new CatalogParser(in, queries).statement() : statement;
    statement = statement == null ? new DdlParser(in, queries).statement() : statement;
    statement = statement == null ? new SessionParser(in).statement() : statement;
    statement = statement == null ? cursors().statement() : statement;
    statement = statement == null ? new ServerParser(in, queries).statement() : statement;
    return statement == null ? queryOrDml(true) : statement;
  }

  private Statement explain(int start) {
    Statement.Explain explain =
        new ExplainParser(in, queries)
            .explain(() -> {
              if (!in.at("execute")) {
                return queryOrDml(false);
              }
              String options = in.sourceFrom(start).text();
              in.next();
              return cursors().execute(options);
            });
    return explain.statement() instanceof Statement.Execute execute ? execute : explain;
  }

  private CursorParser cursors() {
    return new CursorParser(in, queries, () -> queryOrDml(false));
  }

  private Statement queryOrDml(boolean allowsInto) {
    int start = in.position();
    List<Query.CommonTable> with = queries.with(true);
    Statement.Dml change = new DmlParser(in, queries).statement(with);
    if (change != null) {
      return change;
    }
    if (!in.at("select") && !in.at("values") && !in.at("table") && !in.at("(")) {
      throw in.expected("a statement");
    }
    queries.allowsInto = allowsInto;
    Query query = queries.query(with);
    return queries.into == null ? query : queries.into.statement(in.queryFrom(start));
  }
}
