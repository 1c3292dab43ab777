package dev.varve.checks;

import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/// A kind of test. Except for [#FAST], its name is a JUnit tag and a Maven profile.
enum Tier {
  ACCEPTANCE,
  SOAK,
  SLOW,
  FAST;

  /// Returns the first tier whose tag a test has, as the profiles' tag expressions do.
  static Tier of(Set<String> tags) {
    return Stream.of(values()).filter(tier -> tags.contains(tier.tag())).findFirst().orElse(FAST);
  }

  String tag() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns whether a run of this tier includes a test of another. A soak run repeats the fast and
  /// slow tests with their full samples.
  boolean includes(Tier other) {
    return this == other || (this == SOAK && other != ACCEPTANCE);
  }
}
