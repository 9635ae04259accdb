package io.miso.node.storage.store;

import static java.util.Objects.requireNonNull;

import io.miso.node.storage.store.PageCache.Directory;
import io.miso.node.storage.store.PageCache.File;
import io.miso.node.storage.store.PageCache.Inode;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Replays the system calls that strace recorded within one directory on a {@link PageCache}. */
final class TracedDisk {

  /** Successful calls only, each on one line, with the paths of descriptors and all data in hexadecimal. */
  static final List<String> STRACE_OPTIONS = List.of(
      "-zyxx",
      "--string-limit=9999999",
      "--trace=/^(openat|write|pwrite64|lseek|ftruncate|f(data)?sync|rmdir|(mkdir|unlink|rename)(at2?)?)$");

  /** The last output of the traced process. */
  private static final String END = "end of the trace";

  private static final Pattern LINE = Pattern.compile("\\d+ +(\\w+)\\((.*)\\) += (\\d+)[^=]*");

  /** A system call, without the arguments {@code AT_FDCWD}. */
  record Call(String name, List<String> arguments, long result) {
    private static Call parse(String line) {
      Matcher parts = LINE.matcher(line);
      if (!parts.matches()) {
        throw new AssertionError("unexpected output of strace: " + line);
      }
      return new Call(
          parts.group(1),
          Pattern.compile(", ")
              .splitAsStream(parts.group(2))
              .filter(each -> !each.startsWith("AT_FDCWD"))
              .toList(),
          Long.parseLong(parts.group(3)));
    }

    /** Returns a string argument, or the path of a descriptor. */
    byte[] bytes(int index) {
      String argument = arguments.get(index);
      int start = argument.indexOf('\\');
      return start < 0
          ? new byte[0]
          : HexFormat.of()
              .withPrefix("\\x")
              .parseHex(argument.substring(start, argument.lastIndexOf('\\') + 4));
    }

    String text(int index) {
      return new String(bytes(index), StandardCharsets.UTF_8);
    }

    boolean prints(String text) {
      return name.equals("write") && number(0) == 1 && text(1).equals(text);
    }

    /** Returns a numeric argument, or the number of a descriptor. */
    int number(int index) {
      return Integer.parseInt(arguments.get(index).replaceFirst("<.*", ""));
    }
  }

  private final Path mount;
  private final Directory root = new Directory();
  private final Map<Integer, Inode> descriptors = new HashMap<>();
  private final Map<Integer, Integer> positions = new HashMap<>();

  /** @param mount a directory that was empty when the trace began */
  TracedDisk(Path mount) {
    this.mount = mount;
  }

  /** Called by the traced process before it exits. The exit kills the other threads, and strace prints incomplete lines for them. */
  static void endTrace() {
    System.out.print(END);
    System.out.flush();
  }

  /** Returns the calls before {@link #endTrace}. */
  static List<Call> calls(Path trace) throws IOException {
    List<Call> calls = new ArrayList<>();
    try (BufferedReader lines = Files.newBufferedReader(trace)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        Call call = Call.parse(line);
        if (call.prints(END)) {
          return calls;
        }
        calls.add(call);
      }
    }
    throw new AssertionError("the trace is incomplete");
  }

  boolean isTargetOf(Call call) {
    return Path.of(call.text(0)).startsWith(mount);
  }

  void apply(Call call) {
    Path path = Path.of(call.text(0));
    int result = Math.toIntExact(call.result());
    switch (call.name()) {
      case "openat" -> open(path, call.arguments().get(1), result);
      case "write" ->
        file(call)
            .write(positions.merge(call.number(0), result, Integer::sum) - result, call.bytes(1));
      case "pwrite64" -> file(call).write(call.number(3), call.bytes(1));
      case "lseek" -> positions.put(call.number(0), result);
      case "ftruncate" -> file(call).resize(call.number(1));
      case "fsync", "fdatasync" ->
        requireNonNull(descriptors.get(call.number(0))).sync();
      case "mkdir", "mkdirat" ->
        parent(path).change(entries -> entries.put(name(path), new Directory()));
      case "unlink", "unlinkat", "rmdir" ->
        parent(path).change(entries -> entries.remove(name(path)));
      case "rename", "renameat", "renameat2" -> rename(path, Path.of(call.text(1)));
      default -> throw new AssertionError(call.name());
    }
  }

  void cutPower(Path target, Random random) throws IOException {
    root.cutPower(target, random);
  }

  private void open(Path path, String flags, int descriptor) {
    if (flags.contains("O_CREAT")) {
      parent(path).change(entries -> entries.putIfAbsent(name(path), new File()));
    }
    if (flags.contains("O_TRUNC")) {
      ((File) find(path)).resize(0);
    }
    descriptors.put(descriptor, find(path));
    positions.put(descriptor, 0);
  }

  private void rename(Path from, Path to) {
    Inode moved = find(from);
    parent(to).change(entries -> {
      entries.values().remove(moved);
      entries.put(name(to), moved);
    });
    parent(from).change(entries -> entries.remove(name(from)));
  }

  private File file(Call call) {
    return (File) requireNonNull(descriptors.get(call.number(0)));
  }

  private Inode find(Path path) {
    return path.equals(mount)
        ? root
        : requireNonNull(parent(path).entries().get(name(path)), path::toString);
  }

  private Directory parent(Path path) {
    return (Directory) find(requireNonNull(path.getParent()));
  }

  private static String name(Path path) {
    return String.valueOf(path.getFileName());
  }
}
