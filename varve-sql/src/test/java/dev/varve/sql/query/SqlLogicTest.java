package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A sample of sqllogictest by default, and the whole suite as a program.
@Tag("slow")
public final class SqlLogicTest {
  @Test
  void sample_passes() throws Exception {
    SqlLogic suite = new SqlLogic();
    for (String file :
        List.of(
            "select1",
            "select2",
            "select3",
            "select4",
            "select5",
            "random/expr/slt_good_0",
            "random/aggregates/slt_good_0",
            "random/groupby/slt_good_0",
            "random/select/slt_good_0",
            "index/between/10/slt_good_0",
            "index/orderby_nosort/10/slt_good_0",
            "index/random/10/slt_good_0")) {
      suite.run("test/" + file + ".test", 23);
    }
    assertTrue(suite.queries > 3000, suite::report);
    assertEquals(suite.queries, suite.passed, suite::report);
  }

  /// Runs all files, or those that match a pattern, and optionally only every n-th query.
  public static void main(String[] args) throws Exception {
    SqlLogic suite = new SqlLogic();
    for (String file : SqlLogic.files()) {
      if (args.length == 0 || file.matches(args[0])) {
        suite.run(file, args.length > 1 ? Integer.parseInt(args[1]) : 1);
        System.err.println(file + ": " + suite.passed + " of " + suite.queries);
      }
    }
    System.out.print(suite.report());
    System.exit(suite.passed >= 0.999 * suite.queries ? 0 : 1);
  }
}
