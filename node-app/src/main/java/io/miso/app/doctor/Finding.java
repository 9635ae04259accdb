package io.miso.app.doctor;

import io.miso.app.terminal.JsonLine;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The result of a check.
 *
 * @param check the one-word name of the check
 * @param advice what to do; empty if there is no problem
 */
record Finding(Level level, String check, String what, String advice) {

  /** The severity. */
  enum Level {
    OK("OK"),
    /** Something may not work as the user expects. */
    WARNING("WARNING"),
    /** Something does not work. */
    FAULT("FAULT");

    private final String label;

    Level(String label) {
      this.label = label;
    }

    String label() {
      return label;
    }
  }

  /** A named check, which creates findings. */
  record Check(String name) {
    Finding ok(String what) {
      return new Finding(Level.OK, name, what, "");
    }

    Finding warning(String what, String advice) {
      return new Finding(Level.WARNING, name, what, advice);
    }

    Finding fault(String what, String advice) {
      return new Finding(Level.FAULT, name, what, advice);
    }
  }

  boolean isFault() {
    return level == Level.FAULT;
  }

  /** Returns the finding in the form that {@link JsonLine} accepts. */
  Map<String, Object> members() {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("result", level.label().toLowerCase(Locale.ROOT));
    members.put("check", check);
    members.put("what", what);
    members.put("advice", advice);
    return members;
  }

  String line() {
    return "%-8s %-10s %s%s"
        .formatted(level.label(), check, what, advice.isEmpty() ? "" : ": " + advice);
  }
}
