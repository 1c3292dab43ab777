package dev.varve.sql.term;

import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.function.textsearch.Trigrams;
import dev.varve.sql.setting.Setting;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// `gin_trgm_ops` and `gist_trgm_ops`: each trigram is a term of three bytes.
final class TrigramTerms implements TermClass {
  private static final Map<String, Setting<Double>> THRESHOLDS =
      Map.of(
          "%", SettingTable.SIMILARITY_THRESHOLD,
          "%>", SettingTable.WORD_SIMILARITY_THRESHOLD,
          "%>>", SettingTable.STRICT_WORD_SIMILARITY_THRESHOLD);

  @Override
  public @Nullable String name(String method) {
    return method.equals("gin") || method.equals("gist") ? method + "_trgm_ops" : null;
  }

  @Override
  public boolean isDefault() {
    return false;
  }

  @Override
  public boolean accepts(SqlType type) {
    return type.isString();
  }

  @Override
  public void terms(Object value, Consumer<byte[]> out) {
    for (int trigram : Trigrams.of(value.toString())) {
      out.accept(bytes(trigram));
    }
  }

  private static byte[] bytes(int trigram) {
    return new byte[] {(byte) (trigram >> 16), (byte) (trigram >> 8), (byte) trigram};
  }

  /// Under a collation, equal texts can have different letters.
  @Override
  public boolean supports(String operator, SqlType indexed, SqlType operand) {
    return operand.kind() == SqlType.Kind.TEXT
        && (operator.equals("=")
            ? indexed.kind() == SqlType.Kind.TEXT
            : THRESHOLDS.containsKey(operator) || operator.equals("~~") || operator.equals("~~*"));
  }

  @Override
  public TermQuery query(String operator, Object operand, FunctionContext context) {
    int[] trigrams =
        operator.startsWith("~~")
            ? Trigrams.ofPattern((String) operand)
            : Trigrams.of((String) operand);
    List<TermQuery> terms =
        Arrays.stream(trigrams)
            .<TermQuery>mapToObj(each -> new TermQuery.Term(bytes(each)))
            .toList();
    Setting<Double> setting = THRESHOLDS.get(operator);
    if (setting == null) {
      return TermQuery.all(terms);
    }
    // No similarity exceeds the share of the operand's trigrams that the value has.
    double threshold = context.settings().get(setting);
    int least = 0;
    while ((float) least / Math.max(1, terms.size()) < threshold) {
      least++;
    }
    return new TermQuery.AtLeast(least, terms);
  }
}
