package io.miso.crdt.page;

import java.io.IOException;

/** A {@link PageMedium} lacks a page, or has other bytes than were saved. */
public final class LostPageException extends IOException {
  private static final long serialVersionUID = 1;

  LostPageException(String message) {
    super(message);
  }
}
