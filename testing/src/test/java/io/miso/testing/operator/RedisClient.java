package io.miso.testing.operator;

import io.miso.crdt.Crdt;
import io.miso.node.engine.DatabaseTransaction;
import io.miso.node.engine.Databases;
import io.miso.node.engine.NotReadyException;
import io.miso.node.engine.TransactionRefusedException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.Names;
import io.miso.node.simulation.SimulatedNode;
import io.miso.redis.command.Command;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.Flag;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import io.miso.redis.server.AllCommands;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the production handlers of Redis commands on database 0 of a simulated node.  Call the
 * methods within {@link Fleet#request}.
 */
final class RedisClient {
  private static final CommandTable COMMANDS = AllCommands.register().table();

  private final Databases databases;
  private final DatabaseTransaction transaction;
  private final Database database;

  /** Creates a client for one request. */
  RedisClient(SimulatedNode node, String function) {
    databases = node.databases();
    transaction = databases.transaction();
    Names names = new Names(node.settings().limits().nameBytes(), new LimitCounts());
    database = new Database(
        transaction, ObjectKey.database(function, 0), names, (object, key, isNew) -> {});
  }

  /** Runs commands that "; " separates in one transaction, and returns their replies in the same form. Sets, keys and fields are sorted. */
  CompletionStage<String> run(String commands) {
    return attempt(
        () -> Arrays.stream(commands.split("; ", -1))
            .map(this::execute)
            .collect(Collectors.joining("; ")),
        new CompletableFuture<>());
  }

  /** Returns the state of a key, which is empty if the key does not exist. */
  CompletionStage<Crdt<?>> read(CrdtKey key) {
    return attempt(
        () -> {
          transaction.expect(false, false);
          Crdt<?> state = database.find(new Key(key.name()));
          return state == null ? key.type().empty() : state;
        },
        new CompletableFuture<Crdt<?>>());
  }

  private <T> CompletionStage<T> attempt(Supplier<T> body, CompletableFuture<T> response) {
    try {
      transaction.begin();
      T result = body.get();
      transaction.commit();
      databases.whenDurable(isDurable -> {
        if (isDurable) {
          response.complete(result);
        }
      });
    } catch (NotReadyException e) {
      transaction.retryWhenReady(() -> attempt(body, response));
      return response;
    } catch (TransactionRefusedException | RedisException e) {
      response.completeExceptionally(e);
    }
    transaction.close();
    return response;
  }

  private String execute(String line) {
    List<String> words = List.of(line.split(" ", -1));
    Command command =
        Objects.requireNonNull(COMMANDS.get(words.get(0).toLowerCase(Locale.ROOT)), line);
    transaction.expect(command.has(Flag.WRITE), command.has(Flag.BLIND));
    return text(
        command.handler().run(new DirectCall(command, words, database)),
        command.name().endsWith("keys"));
  }

  private static String text(Reply reply, boolean isUnordered) {
    if (reply instanceof Reply.Array array) {
      Stream<String> elements = array.elements().stream().map(each -> text(each, false));
      return (isUnordered ? elements.sorted() : elements).toList().toString();
    } else if (reply instanceof Reply.Members members) {
      return text(new Reply.Array(members.elements()), true);
    } else if (reply instanceof Reply.Bulk bulk) {
      return new String(bulk.bytes(), StandardCharsets.UTF_8);
    } else if (reply instanceof Reply.LazyBulk bulk) {
      return new String(bulk.bytes().get(), StandardCharsets.UTF_8);
    } else if (reply instanceof Reply.Int number) {
      return Long.toString(number.value());
    } else if (reply instanceof Reply.Status status) {
      return status.text();
    } else if (reply instanceof Reply.Failure failure) {
      throw new RedisException(failure.text());
    }
    return reply instanceof Reply.Null ? "nil" : reply.toString();
  }
}
