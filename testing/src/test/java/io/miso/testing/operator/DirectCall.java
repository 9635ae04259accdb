package io.miso.testing.operator;

import io.miso.redis.command.Call;
import io.miso.redis.command.Client;
import io.miso.redis.command.Command;
import io.miso.redis.command.EventClass;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.WorkingMemory;
import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A Redis command that uses one database and no connection. */
record DirectCall(Command command, List<String> words, Database db) implements Call {
  @Override
  public byte[][] args() {
    return words.stream().map(word -> word.getBytes(StandardCharsets.UTF_8)).toArray(byte[][]::new);
  }

  @Override
  public int protocol() {
    return 2;
  }

  @Override
  public WorkingMemory workingMemory() {
    return new WorkingMemory();
  }

  @Override
  public boolean isNested() {
    return true;
  }

  @Override
  public boolean isInScript() {
    return false;
  }

  @Override
  public boolean isUnblocking() {
    return false;
  }

  @Override
  public boolean isAllowed(Command other) {
    return true;
  }

  @Override
  public void notify(Database database, EventClass type, String event, Key key) {}

  @Override
  public void reserve(long bytes) {}

  @Override
  public Client client() {
    throw unsupported();
  }

  @Override
  public Database db(int index) {
    throw unsupported();
  }

  @Override
  public Database libraries() {
    throw unsupported();
  }

  @Override
  public Command find(byte[][] request) {
    throw unsupported();
  }

  @Override
  public void afterCommit(Runnable action) {
    throw unsupported();
  }

  @Override
  public <T> T attachment(Class<T> type, Supplier<T> factory) {
    throw unsupported();
  }

  @Override
  public Reply block(List<Key> keys, long timeoutMs, Reply onTimeout, byte[][] retryArgs) {
    throw unsupported();
  }

  @Override
  public Reply defer(Supplier<CompletionStage<Reply>> work) {
    throw unsupported();
  }

  @Override
  public Invoker invoker(boolean readOnly) {
    throw unsupported();
  }

  private UnsupportedOperationException unsupported() {
    return new UnsupportedOperationException(command.name() + " needs a Redis port");
  }
}
