package io.miso.bench.report;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The results of one run of an experiment, as stored in {@code benchmarks/NAME.json}. */
record Results(
    String command,
    String commit,
    String time,
    String machine,
    String jdk,
    Map<String, Object> settings,
    List<Target> targets,
    List<Table> tables,
    Map<String, double[]> samples) {

  private static final Gson JSON = new GsonBuilder().disableHtmlEscaping().create();

  /** A measurement and the value that it should reach. */
  record Target(String what, String reached, String target, boolean met) {

    String status() {
      return met ? "met" : "**missed**";
    }
  }

  void write(Path file) throws IOException {
    Files.writeString(file, JSON.toJson(this) + "\n");
  }

  /** Returns the sentence that says how and where the results were measured. */
  String provenance() {
    return "Measured with `%s` at commit %s: JDK %d, %s."
        .formatted(command, commit, Runtime.Version.parse(jdk).feature(), machine);
  }
}
