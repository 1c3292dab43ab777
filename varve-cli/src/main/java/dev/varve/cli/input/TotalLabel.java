package dev.varve.cli.input;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What a cell's text says about its row, from the weakest sign of a total to the strongest.
public enum TotalLabel {
  NONE,
  /// An average, a count or an extreme.
  STATISTIC,
  /// A word for a total with other words, as in `Total North` or `Total Recall`.
  PARTIAL,
  /// Only words for a total.
  TOTAL;

  private static final int LENGTH_MAX = 60;

  private static final Set<String> TOTALS =
      words(
          """
          total totals subtotal subtotals grandtotal sum sums overall σ ∑ totale totali subtotale
          totaux totales totais totalt totaal subtotaal eindtotaal totalen somme somma soma suma
          summa summe summen sumă gesamt gesamtsumme gesamtbetrag gesamtergebnis insgesamt
          zwischensumme endsumme teilsumme teilergebnis übertrag delsumma totalsumma delsum totalsum
          ialt samlet sammenlagt samtals yhteensä välisumma kokku kopā viso razem ogółem łącznie
          celkem součet mezisoučet spolu celkom súčet összesen összeg végösszeg mindösszesen
          részösszeg skupaj ukupno укупно вкупно общо итого итог всего сумма разом всього усього
          підсумок барлығы gjithsej toplam cəmi jami σύνολο υποσύνολο άθροισμα jumlah kabuuan jumla
          tổng cyfanswm iomlán guztira סהכ المجموع مجموع الإجمالي إجمالي جمع कुल योग মোট மொத்தம் รวม
          รวมทั้งหมด รวมทั้งสิ้น ยอดรวม ընդամենը სულ 合计 总计 小计 共计 总和 汇总 合計 總計 小計 総計 計
          集計 합계 총계 소계 총합계 계
          """);

  /// Words that leave a label a label, as in `Grand total`.
  private static final Set<String> MODIFIERS =
      words(
          """
          grand sub net gross all général générale generale general geral sous complessivo parziale
          genel ara i alt iš общий итоговая промежуточный загальний celkový końcowa całkowita cộng
          keseluruhan besar γενικό
          """);

  /// Words that mean a total only in a row of sums.
  private static final Set<String> HINTS =
      words(
          """
          all alle alles tous toutes tout ensemble todos todas todo tutti tutto alla kaikki wszystkie все everything
          altogether combined aggregate cumulative result ergebnis résultat tot ttl ges ytd 全部 全体 전체
          """);

  private static final Set<String> STATISTICS =
      words(
          """
          average avg mean median count min max minimum maximum ø ⌀ durchschnitt mittelwert anzahl
          moyenne promedio media média gemiddelde medel keskiarvo średnia průměr átlag ortalama
          среднее 平均 平均值 평균
          """);

  private static Set<String> words(String list) {
    return Stream.of(list.strip().split("\\s+"))
        .map(TotalLabel::fold)
        .collect(Collectors.toUnmodifiableSet());
  }

  /// Ignores case and the form of accents.
  private static String fold(String text) {
    return (text.chars().allMatch(c -> c < 128)
            ? text
            : Normalizer.normalize(text, Normalizer.Form.NFKC))
        .toLowerCase(Locale.ROOT)
        .replace('ς', 'σ');
  }

  /// Classifies a cell.
  public static TotalLabel of(String text) {
    if (text.length() > LENGTH_MAX) {
      return NONE;
    }
    List<String> words = split(fold(text).replace("\"", "").replace("״", ""));
    if (words.size() == 1 && STATISTICS.contains(words.getFirst())) {
      return STATISTIC;
    }
    boolean hasTotal = false;
    boolean hasOther = false;
    for (String word : words) {
      boolean isTotal = TOTALS.contains(word);
      hasTotal |= isTotal || HINTS.contains(word) || isCompound(word);
      hasOther |= !isTotal && !MODIFIERS.contains(word);
    }
    if (!hasTotal) {
      return words.equals(List.of("i", "alt")) ? TOTAL : NONE;
    }
    hasOther |= words.stream().noneMatch(TOTALS::contains);
    return hasOther ? PARTIAL : TOTAL;
  }

  /// German, Dutch, Chinese, Japanese and Korean join words.
  private static boolean isCompound(String word) {
    return word.endsWith("summe")
        || word.startsWith("gesamt")
        || word.endsWith("totaal")
        || (word.length() > 2
            && word.charAt(word.length() - 1) > 0x2e80
            && TOTALS.contains(word.substring(word.length() - 2)));
  }

  private static List<String> split(String text) {
    List<String> words = new ArrayList<>(2);
    for (int from = 0, to = 0; to <= text.length(); to++) {
      if (to == text.length() || isSeparator(text.charAt(to))) {
        if (to > from) {
          words.add(text.substring(from, to));
        }
        from = to + 1;
      }
    }
    return words;
  }

  private static boolean isSeparator(char c) {
    return c < 128
        ? !Character.isLetterOrDigit(c) && c != '_'
        : Character.isSpaceChar(c) || c == '–' || c == '—';
  }
}
