package dev.varve.sql.script;

import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Expands random choices, written as `{a|b}`. They may nest.
public final class Choices {
  private static final Pattern CHOICE = Pattern.compile("\\{([^{}]*)}");

  private Choices() {}

  public static String expand(String template, Random random) {
    String text = template;
    while (CHOICE.matcher(text).find()) {
      text =
          CHOICE
              .matcher(text)
              .replaceAll(
                  found -> {
                    String[] options = found.group(1).split("\\|", -1);
                    return Matcher.quoteReplacement(options[random.nextInt(options.length)]);
                  });
    }
    return text;
  }
}
