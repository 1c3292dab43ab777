package dev.varve.sql.syntax;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The SQL for the functions of JDBC's `{fn ...}` escape.
public final class EscapeFunctions {
  /// The numeric functions, as `DatabaseMetaData` lists them.
  public static final String NUMERIC =
      "abs,acos,asin,atan,atan2,ceiling,cos,cot,degrees,exp,floor,log,log10,mod,pi,power,radians,"
          + "rand,round,sign,sin,sqrt,tan,truncate";

  /// The string functions.
  public static final String STRING =
      "ascii,char,char_length,concat,insert,lcase,left,length,locate,ltrim,octet_length,position,"
          + "repeat,replace,right,rtrim,space,substring,ucase";

  /// The system functions.
  public static final String SYSTEM = "database,ifnull,user";

  /// The date and time functions.
  public static final String TIME =
      "curdate,current_date,current_time,current_timestamp,curtime,dayname,dayofmonth,dayofweek,"
          + "dayofyear,extract,hour,minute,month,monthname,now,quarter,second,timestampadd,"
          + "timestampdiff,week,year";

  private EscapeFunctions() {}

  /// Returns SQL in which `#1` stands for the first argument, or null if the call is already SQL.
  static @Nullable String template(String function, List<String> arguments) {
    String name = function.toLowerCase(Locale.ROOT);
    return switch (name + "/" + arguments.size()) {
      case "log/1" -> "ln(#1)";
      case "rand/0" -> "random()";
      case "truncate/2" -> "trunc(#1, #2)";
      case "char/1" -> "chr(#1)";
      case "concat/2" -> "(#1 || #2)";
      case "insert/4" -> "overlay(#1 PLACING #4 FROM #2 FOR #3)";
      case "lcase/1" -> "lower(#1)";
      case "ucase/1" -> "upper(#1)";
      case "length/1" -> "length(rtrim(#1))";
      case "locate/2" -> "position(#1 IN #2)";
      case "locate/3" -> "coalesce(nullif(position(#1 IN substr(#2, #3)), 0) + #3 - 1, 0 * #3)";
      case "space/1" -> "repeat(' ', #1)";
      case "database/0" -> "current_database()";
      case "user/0" -> "current_user";
      case "ifnull/2" -> "coalesce(#1, #2)";
      case "curdate/0", "current_date/0" -> "current_date";
      case "curtime/0", "current_time/0" -> "current_time";
      case "current_timestamp/0" -> "current_timestamp";
      case "dayname/1" -> "to_char(#1, 'FMDay')";
      case "monthname/1" -> "to_char(#1, 'FMMonth')";
      case "dayofmonth/1" -> "extract(day FROM #1)";
      case "dayofweek/1" -> "(extract(dow FROM #1) + 1)";
      case "dayofyear/1" -> "extract(doy FROM #1)";
      case "hour/1", "minute/1", "second/1", "week/1", "month/1", "quarter/1", "year/1" ->
          "extract(" + name + " FROM #1)";
      case "timestampadd/3" -> "(#2 * INTERVAL '" + step(arguments.getFirst()) + "' + #3)";
      case "timestampdiff/3" -> difference(step(arguments.getFirst()));
      case "convert/2" -> "CAST(#1 AS " + type(arguments.getLast()) + ")";
      default -> null;
    };
  }

  private static String step(String unit) {
    return switch (unit.toUpperCase(Locale.ROOT).replaceFirst("^SQL_TSI_", "")) {
      case "SECOND" -> "1 second";
      case "MINUTE" -> "1 minute";
      case "HOUR" -> "1 hour";
      case "DAY" -> "1 day";
      case "WEEK" -> "7 days";
      case "MONTH" -> "1 month";
      case "QUARTER" -> "3 months";
      case "YEAR" -> "12 months";
      default ->
          throw new SqlException(
              SqlState.SYNTAX_ERROR,
              "expected a unit from SQL_TSI_SECOND to SQL_TSI_YEAR, found " + Names.quote(unit));
    };
  }

  /// Counts whole steps.
  private static String difference(String step) {
    String from = "CAST(#2 AS timestamptz)";
    String to = "CAST(#3 AS timestamptz)";
    String age = "age(" + to + ", " + from + ")";
    String steps =
        step.contains("month")
            ? "(extract(year FROM %s) * 12 + extract(month FROM %s)) / %s"
                .formatted(age, age, step.substring(0, step.indexOf(' ')))
            : "extract(epoch FROM %s - %s) / extract(epoch FROM INTERVAL '%s')"
                .formatted(to, from, step);
    return "CAST(trunc(" + steps + ") AS bigint)";
  }

  private static String type(String written) {
    String name = written.toUpperCase(Locale.ROOT).replaceFirst("^SQL_", "");
    return switch (name) {
      case "BIGINT", "BOOLEAN", "DATE", "DECIMAL", "FLOAT", "INTEGER", "NUMERIC" -> name;
      case "REAL", "SMALLINT", "TIME", "TIMESTAMP" -> name;
      case "BIT" -> "boolean";
      case "TINYINT" -> "smallint";
      case "DOUBLE" -> "double precision";
      case "BINARY", "VARBINARY", "LONGVARBINARY", "BLOB" -> "bytea";
      case "CHAR", "VARCHAR", "LONGVARCHAR", "CLOB", "NCHAR", "NVARCHAR", "NCLOB" -> "text";
      default ->
          throw new SqlException(
              SqlState.SYNTAX_ERROR,
              "expected a JDBC type such as SQL_INTEGER, found " + Names.quote(written));
    };
  }
}
