package dev.varve.search;

import dev.varve.sql.storage.DerivedKind;
import dev.varve.sql.storage.DerivedView;

/// A kind whose indexes are [LuceneIndex]es.
sealed interface LuceneKind extends DerivedKind permits TextKind, VectorKind {
  @Override
  default boolean acceptsComputed() {
    return true;
  }

  @Override
  default long storedBytes(DerivedView view) {
    return Manifest.decode(view.get(Manifest.KEY)).bytes();
  }
}
