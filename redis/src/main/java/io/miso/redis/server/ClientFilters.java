package io.miso.redis.server;

import io.miso.redis.command.Call;
import io.miso.redis.resp.RedisException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Parses the filters of {@code CLIENT LIST} and {@code CLIENT KILL}. */
final class ClientFilters {

  private ClientFilters() {}

  static Predicate<Session> ofList(Call call) {
    if (call.size() == 2) {
      return each -> true;
    }
    if (call.size() == 4 && call.option(2).equals("type")) {
      return ofType(call, 3);
    }
    if (call.size() == 3 || !call.option(2).equals("id")) {
      throw RedisException.syntax();
    }
    Set<Long> ids = IntStream.range(3, call.size())
        .mapToObj(
            index -> call.integer(index, Long.MIN_VALUE, Long.MAX_VALUE, "ERR Invalid client ID"))
        .collect(Collectors.toSet());
    return each -> ids.contains(each.id());
  }

  /** If a filter is repeated, the last one counts. */
  static Predicate<Session> ofKill(Invocation call) {
    Map<String, Predicate<Session>> filters = new HashMap<>();
    filters.put("skipme", each -> each.id() != call.client().id());
    for (int index = 2; index < call.size(); index += 2) {
      if (index + 1 == call.size()) {
        throw RedisException.syntax();
      }
      filters.put(call.option(index), ofOption(call, index + 1));
    }
    return each -> filters.values().stream().allMatch(filter -> filter.test(each));
  }

  private static Predicate<Session> ofOption(Invocation call, int valueIndex) {
    String value = call.text(valueIndex);
    return switch (call.option(valueIndex - 1)) {
      case "id" -> {
        long id =
            call.integer(valueIndex, 1, Long.MAX_VALUE, "ERR client-id should be greater than 0");
        yield each -> each.id() == id;
      }
      case "maxage" -> {
        long age = call.integer(
            valueIndex,
            Long.MIN_VALUE,
            Long.MAX_VALUE,
            "ERR maxage is not an integer or out of range");
        if (age <= 0) {
          throw new RedisException("ERR maxage should be greater than 0");
        }
        yield each -> call.server().seconds() - each.details.connectedAt >= age;
      }
      case "type" -> ofType(call, valueIndex);
      case "addr" -> each -> each.address().equals(value);
      case "laddr" -> each -> each.connection.localAddress().equals(value);
      case "user" -> {
        if (!value.equals(ClientListing.user(call.server(), call.session()))) {
          throw new RedisException("ERR No such user '" + value + "'");
        }
        yield each -> true;
      }
      case "skipme" ->
        switch (call.option(valueIndex)) {
          case "yes" -> each -> each.id() != call.client().id();
          case "no" -> each -> true;
          default -> throw RedisException.syntax();
        };
      default -> throw RedisException.syntax();
    };
  }

  private static Predicate<Session> ofType(Call call, int index) {
    return switch (call.option(index)) {
      case "normal" -> each -> !each.details.isSubscriber();
      case "pubsub" -> each -> each.details.isSubscriber();
      case "master", "primary", "slave", "replica" -> each -> false;
      default -> throw new RedisException("ERR Unknown client type '" + call.text(index) + "'");
    };
  }
}
