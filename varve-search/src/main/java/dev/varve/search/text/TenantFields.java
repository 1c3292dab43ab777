package dev.varve.search.text;

import dev.varve.search.index.Layout;
import dev.varve.search.index.Tenants;
import java.io.IOException;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.TokenFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.analysis.tokenattributes.TermFrequencyAttribute;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.FieldType;
import org.apache.lucene.document.TextField;

/// The fields of one tenant's row in a text index. Its terms get the tenant's prefix. The prefix
/// itself occurs once for each of them, so Lucene counts the tenant's rows and their total length.
final class TenantFields {
  private static final FieldType COUNTED = new FieldType();

  static {
    COUNTED.setIndexOptions(org.apache.lucene.index.IndexOptions.DOCS_AND_FREQS);
    COUNTED.setOmitNorms(true);
    COUNTED.freeze();
  }

  private final String prefix;
  private int occurrences;

  TenantFields(String prefix) {
    this.prefix = prefix;
  }

  Field text(String text) {
    return new Field(Layout.VALUE, text, TextField.TYPE_NOT_STORED) {
      @Override
      public TokenStream tokenStream(Analyzer analyzer, TokenStream reuse) {
        return new Prefixed(analyzer.tokenStream(name(), text));
      }
    };
  }

  /// Returns the field that must follow all texts.
  Field length() {
    return new Field(Tenants.FIELD, new Length(), COUNTED);
  }

  private final class Prefixed extends TokenFilter {
    private final CharTermAttribute term = addAttribute(CharTermAttribute.class);

    Prefixed(TokenStream input) {
      super(input);
    }

    @Override
    public boolean incrementToken() throws IOException {
      if (!input.incrementToken()) {
        return false;
      }
      String plain = term.toString();
      term.setEmpty().append(prefix).append(plain);
      occurrences++;
      return true;
    }
  }

  private final class Length extends TokenStream {
    private final CharTermAttribute term = addAttribute(CharTermAttribute.class);
    private final TermFrequencyAttribute frequency = addAttribute(TermFrequencyAttribute.class);

    @Override
    public boolean incrementToken() {
      if (occurrences == 0) {
        return false;
      }
      clearAttributes();
      term.append(prefix);
      frequency.setTermFrequency(occurrences);
      occurrences = 0;
      return true;
    }
  }
}
