package io.miso.redis.hashes;

import io.miso.redis.command.Call;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The arguments {@code FIELDS count field ...} at the end of a command.
 *
 * @param keyword the position of the word {@code FIELDS}, where the options end
 */
record FieldList(Call call, int keyword) {

  /**
   * Finds and validates the list.
   *
   * @param from the first position at which the word can be
   * @param width the number of arguments per field
   */
  static FieldList of(Call call, int from, int width) {
    int keyword = from;
    while (keyword < call.size() - 1 && !call.option(keyword).equals("fields")) {
      keyword++;
    }
    int arguments = call.size() - keyword - 2;
    if (arguments < 0
        || call.integer(keyword + 1) != arguments / width
        || arguments == 0
        || arguments % width != 0) {
      throw new RedisException(
          "ERR numfields should be greater than 0 and match the provided number of fields");
    }
    return new FieldList(call, keyword);
  }

  /** Finds the list of a command that has no options. */
  static FieldList afterKey(Call call) {
    if (!call.option(2).equals("fields")) {
      throw RedisException.syntax();
    }
    return of(call, 2, 1);
  }

  /** Returns the position of the first field. */
  int first() {
    return keyword + 2;
  }

  /** Runs an action for each field of a list without values, and returns the array of its replies. */
  Reply map(Function<byte[], Reply> action) {
    List<Reply> replies = new ArrayList<>(call.size() - first());
    for (int i = first(); i < call.size(); i++) {
      replies.add(action.apply(call.arg(i)));
    }
    return new Reply.Array(replies);
  }
}
