package dev.varve.server.http;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;

/// Records current values, all with the same tags, in the registry of one scrape.
record Samples(MeterRegistry registry, Tags tags) {
  Samples with(String tag, Object value) {
    return new Samples(registry, tags.and(tag, value.toString()));
  }

  void gauge(String name, String help, Number value) {
    Gauge.builder("varve." + name, () -> value).description(help).tags(tags).register(registry);
  }

  void flag(String name, String help, boolean value) {
    gauge(name, help, value ? 1 : 0);
  }

  void counter(String name, String help, Number total) {
    Counter.builder("varve." + name)
        .description(help)
        .tags(tags)
        .register(registry)
        .increment(total.doubleValue());
  }

  void time(String name, String help, long totalNanos) {
    counter(name + ".seconds", help, totalNanos / 1e9);
  }
}
