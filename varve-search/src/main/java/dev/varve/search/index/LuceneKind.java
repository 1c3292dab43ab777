package dev.varve.search.index;

import dev.varve.sql.storage.DerivedKind;
import dev.varve.sql.storage.DerivedView;

/// A kind whose indexes are [LuceneIndex]es.
public interface LuceneKind extends DerivedKind {
  @Override
  default boolean acceptsComputed() {
    return true;
  }

  @Override
  default long storedBytes(DerivedView view) {
    return Manifest.decode(view.get(Manifest.KEY)).bytes();
  }
}
