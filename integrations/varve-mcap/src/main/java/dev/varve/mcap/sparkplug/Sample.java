package dev.varve.mcap.sparkplug;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The values that a message has for one time.
///
/// @param millis since 1970, or null if the metrics have no time of their own
/// @param values by `/` and the metric's name, with the message's `timestamp` and `seq`; modifiable
public record Sample(@Nullable Long millis, Map<String, Object> values) {}
