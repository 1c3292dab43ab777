package dev.varve.kv;

import java.util.List;

/// Adds a layer's recommendations to [Store#advice]. Implementations are found with
/// [java.util.ServiceLoader].
public interface AdviceSource {
  /// Returns the recommendations for a store, without changing it.
  List<Advice> advise(Store store);
}
