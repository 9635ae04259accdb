package com.example;

import io.miso.sdk.Miso;
import io.miso.sdk.StatefulObject;

final class Visits {
  private final StatefulObject pages;

  Visits(Miso miso) {
    pages = miso.statefulObject("pages");
  }

  /** Returns the number of visits that this node has seen. */
  long visit(String page) {
    return pages.getPNCounter(page).add(1);
  }
}
