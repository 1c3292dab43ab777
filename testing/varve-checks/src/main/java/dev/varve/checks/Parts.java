package dev.varve.checks;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Assigns the tests to the parts of `.ci/full` and to the shares of `.ci/run`, by the rules in
/// `.ci/parts`. A selection has a line for each class: its tier, its module and Surefire's pattern.
public final class Parts {
  private static final Pattern RULE =
      Pattern.compile("(\\S+) +(slow|acceptance|soak) +(\\d{1,4}) +(\\S+)");

  /// @param oneIn a share takes one of this many classes, or none if it is 0
  private record Rule(String part, Tier tier, int oneIn, Pattern tests) {
    static Rule parse(String line) {
      Matcher rule = RULE.matcher(line.strip());
      if (!rule.matches()) {
        throw new IllegalArgumentException("expected PART TIER NUMBER PATTERN, found: " + line);
      }
      return new Rule(
          rule.group(1),
          Tier.valueOf(rule.group(2).toUpperCase(Locale.ROOT)),
          Integer.parseInt(rule.group(3)),
          Pattern.compile(rule.group(4)));
    }
  }

  private final List<Rule> rules;
  private final List<TestMethod> tests;

  Parts(String rules, List<TestMethod> tests) {
    this.rules =
        rules
            .lines()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(Rule::parse)
            .toList();
    this.tests = tests;
  }

  /// Takes `part NAME` or `share NUMBER` and then every module with tests, and prints the
  /// selection. It exits with 1 instead if a test belongs to no tier.
  public static void main(String[] arguments) throws IOException {
    List<String> modules = List.of(arguments).subList(2, arguments.length);
    Parts parts =
        new Parts(Files.readString(Path.of(".ci/parts")), TestFinder.find(Path.of(""), modules));
    String defaults = Files.readString(Path.of("pom.xml")).split("<profiles>", 2)[0];
    List<String> problems = parts.problems(name -> defaults.contains("<module>" + name + "<"));
    if (!problems.isEmpty()) {
      problems.forEach(System.err::println);
      System.exit(1);
    }
    List<String> selection =
        arguments[0].equals("part")
            ? parts.part(arguments[1])
            : parts.share(Long.parseLong(arguments[1]));
    selection.forEach(System.out::println);
  }

  /// Returns the tests that no command runs, and the rules that select nothing.
  List<String> problems(Predicate<String> isBuiltByDefault) {
    List<String> problems = new ArrayList<>();
    for (TestMethod test : tests) {
      String problem = test.id() + " belongs to no tier: ";
      if (test.obstacle() != null) {
        problems.add(problem + test.obstacle());
      } else if (test.tier() == Tier.FAST && !isBuiltByDefault.test(test.module())) {
        problems.add(problem + "mvn verify does not build its module; tag it slow");
      }
      for (Tier tier : List.of(Tier.SLOW, Tier.ACCEPTANCE, Tier.SOAK)) {
        if (tier.includes(test.tier()) && ruleOf(test, tier).isEmpty()) {
          problems.add(problem + "no " + tier.tag() + " rule in .ci/parts matches it");
        }
      }
    }
    for (Rule rule : rules) {
      if (select(rule).isEmpty()) {
        problems.add("the rule " + rule.tests() + " in .ci/parts selects no test");
      }
    }
    return problems;
  }

  List<String> part(String name) {
    return rules.stream()
        .filter(rule -> rule.part().equals(name))
        .flatMap(rule -> select(rule).stream())
        .toList();
  }

  /// Deals each rule's classes in turn, so that all shares have about the same size.
  List<String> share(long number) {
    List<String> share = new ArrayList<>();
    for (Rule rule : rules) {
      if (rule.oneIn() > 0) {
        List<String> classes = select(rule);
        for (int i = Math.floorMod(number, rule.oneIn()); i < classes.size(); i += rule.oneIn()) {
          share.add(classes.get(i));
        }
      }
    }
    return share;
  }

  private Optional<Rule> ruleOf(TestMethod test, Tier tier) {
    return rules.stream()
        .filter(rule -> rule.tier() == tier && rule.tests().matcher(test.id()).find())
        .findFirst();
  }

  private List<String> select(Rule rule) {
    Map<String, List<TestMethod>> byClass =
        tests.stream()
            .filter(test -> rule.tier().includes(test.tier()))
            .collect(
                groupingBy(
                    test -> test.module() + " " + test.type(), LinkedHashMap::new, toList()));
    List<String> lines = new ArrayList<>();
    byClass.forEach(
        (type, all) -> {
          List<TestMethod> own =
              all.stream()
                  .filter(test -> ruleOf(test, rule.tier()).equals(Optional.of(rule)))
                  .toList();
          if (!own.isEmpty()) {
            String methods = own.stream().map(TestMethod::name).collect(joining("+", "#", ""));
            lines.add(rule.tier().tag() + " " + type + (own.equals(all) ? "" : methods));
          }
        });
    return lines;
  }
}
