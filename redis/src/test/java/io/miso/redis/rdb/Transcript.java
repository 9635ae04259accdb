package io.miso.redis.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miso.redis.keyspace.RedisType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records the content of a file or value as lines of text. */
final class Transcript implements FileVisitor, ValueVisitor {

  final List<String> lines = new ArrayList<>();

  static List<String> of(RdbValue value) {
    Transcript transcript = new Transcript();
    value.visit(transcript);
    return transcript.lines;
  }

  private static String text(byte[] string) {
    return new String(string, ISO_8859_1);
  }

  private static String text(List<byte[]> strings) {
    return strings.stream().map(Transcript::text).toList().toString();
  }

  @Override
  public void database(long number) {
    lines.add("database " + number);
  }

  @Override
  public ValueVisitor key(byte[] name, @Nullable RedisType type, long expiryMs) {
    lines.add("key " + text(name) + " " + type + " " + expiryMs);
    return this;
  }

  @Override
  public void library(byte[] source) {
    lines.add("library " + text(source));
  }

  @Override
  public void skipped(String description) {
    lines.add("skipped: " + description);
  }

  @Override
  public void element(List<byte[]> strings) {
    lines.add(text(strings));
  }

  @Override
  public void field(byte[] name, byte[] value, long expiryMs) {
    lines.add(text(List.of(name, value)) + (expiryMs == PERMANENT ? "" : " until " + expiryMs));
  }

  @Override
  public void entry(StreamValue.Entry entry) {
    lines.add(entry.id() + " " + text(entry.fields()));
  }

  @Override
  public void counters(StreamValue.Counters counters) {
    lines.add(counters.toString());
  }

  @Override
  public void group(StreamValue.Group group) {
    lines.add(group.toString());
  }

  @Override
  public void unsupported(String reason) {
    lines.add("unsupported: " + reason);
  }
}
