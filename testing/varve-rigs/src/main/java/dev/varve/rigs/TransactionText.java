package dev.varve.rigs;

import dev.varve.isolation.Recorded;
import dev.varve.isolation.Recorded.Action;
import dev.varve.isolation.Recorded.Append;
import dev.varve.isolation.Recorded.Read;
import java.util.ArrayList;
import java.util.List;

/// A transaction as a line of text: its number and when it began, then for each action a word, `a
/// key value` or `r key` with the numbers that were read. The line ends with a full stop.
final class TransactionText {
  private TransactionText() {}

  static String of(Recorded transaction) {
    StringBuilder text = new StringBuilder();
    text.append(transaction.number()).append(' ').append(transaction.begin());
    for (Action action : transaction.actions()) {
      switch (action) {
        case Append append ->
            text.append(";a ").append(append.key()).append(' ').append(append.value());
        case Read read -> {
          text.append(";r ").append(read.key());
          read.list().forEach(value -> text.append(' ').append(value));
        }
      }
    }
    return text.append(";.").toString();
  }

  /// Whether nothing was cut off.
  static boolean isWhole(String text) {
    return text.endsWith(";.");
  }

  /// What [#of] wrote; it has not ended.
  static Recorded parse(String text) {
    String[] parts = text.split(";", -1);
    String[] head = parts[0].split(" ", -1);
    List<Action> actions = new ArrayList<>();
    for (int i = 1; i < parts.length - 1; i++) {
      String[] words = parts[i].split(" ", -1);
      int key = Integer.parseInt(words[1]);
      if (words[0].equals("a")) {
        actions.add(new Append(key, Integer.parseInt(words[2])));
      } else {
        List<Integer> list = new ArrayList<>();
        for (int k = 2; k < words.length; k++) {
          list.add(Integer.valueOf(words[k]));
        }
        actions.add(new Read(key, List.copyOf(list)));
      }
    }
    return new Recorded(
        Integer.parseInt(head[0]), Long.parseLong(head[1]), Long.MAX_VALUE, false, actions);
  }
}
