package io.miso.node.query;

import java.util.List;

/** The indexes of one function, as a query sees them. */
interface Catalog {
  Catalog EMPTY = new Catalog() {
    @Override
    public List<Index> all(String name) {
      return List.of();
    }

    @Override
    public List<Index> ready(String name) {
      return List.of();
    }

    @Override
    public boolean isIntact(Plan plan) {
      return true;
    }
  };

  /** Returns the indexes on the documents of a name. */
  List<Index> all(String name);

  /** Returns those that a query may use. */
  List<Index> ready(String name);

  /** Returns false if the reads of a plan may have missed entries, because its index was dropped or damaged. */
  boolean isIntact(Plan plan);
}
