package io.miso.redis.strings;

import io.miso.crdt.Crdt;
import io.miso.redis.command.Call;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The command {@code LCS}. It keeps one row of lengths, and one bit per pair of positions for the way back. */
final class CommonSubsequence {

  /** The maximum product of the two lengths. It bounds the time, and the memory at 4 MiB. */
  static final long MAX_PAIRS = 1 << 25;

  /** A run of equal bytes, by its first position in each string. */
  private record Match(int one, int other, int length) {
    Reply reply(boolean withLength) {
      return withLength
          ? Reply.array(range(one), range(other), Reply.of(length))
          : Reply.array(range(one), range(other));
    }

    private Reply range(int first) {
      return Reply.array(Reply.of(first), Reply.of(first + length - 1L));
    }
  }

  private CommonSubsequence() {}

  static Reply run(Call call) {
    byte[] one = string(call, 1);
    byte[] other = string(call, 2);
    Set<String> flags = new HashSet<>();
    long minLength = 0;
    for (int i = 3; i < call.size(); i++) {
      String option = call.option(i);
      if (option.equals("minmatchlen") && i + 1 < call.size()) {
        minLength = call.integer(++i);
      } else if (option.equals("idx") || option.equals("len") || option.equals("withmatchlen")) {
        flags.add(option);
      } else {
        throw RedisException.syntax();
      }
    }
    if (flags.contains("idx") && flags.contains("len")) {
      throw new RedisException("ERR If you want both the length and indexes, please just use IDX.");
    }
    List<Match> matches = matches(one, other);
    int length = matches.stream().mapToInt(Match::length).sum();
    if (flags.contains("idx")) {
      return indexes(matches, length, minLength, flags.contains("withmatchlen"));
    }
    return flags.contains("len") ? Reply.of(length) : Reply.bulk(join(matches, length, one));
  }

  private static byte[] string(Call call, int index) {
    Crdt<?> state = call.db().find(call.key(index));
    if (state != null && RedisType.of(state.type()) != RedisType.STRING) {
      throw new RedisException("ERR The specified keys must contain string values");
    }
    return Strings.bytesOf(state);
  }

  /** Returns the runs of the subsequence, from its end to its start. */
  private static List<Match> matches(byte[] one, byte[] other) {
    BitSet skipsOne = directions(one, other);
    List<Match> matches = new ArrayList<>();
    int i = one.length - 1;
    int j = other.length - 1;
    while (i >= 0 && j >= 0) {
      int length = 0;
      for (; i >= 0 && j >= 0 && one[i] == other[j]; i--, j--) {
        length++;
      }
      if (length > 0) {
        matches.add(new Match(i + 1, j + 1, length));
      } else if (skipsOne.get(i * other.length + j)) {
        i--;
      } else {
        j--;
      }
    }
    return matches;
  }

  /** Returns, for each pair of different bytes, whether skipping the first string's byte leaves the longer subsequence. */
  private static BitSet directions(byte[] one, byte[] other) {
    if ((long) one.length * other.length > MAX_PAIRS) {
      throw new RedisException(
          "ERR strings too long for LCS, the product of their lengths must be at most "
              + MAX_PAIRS);
    }
    BitSet skipsOne = new BitSet(one.length * other.length);
    // A subsequence is no longer than the square root of the limit, so its length fits.
    short[] lengths = new short[other.length];
    for (int i = 0; i < one.length; i++) {
      int diagonal = 0;
      int left = 0;
      for (int j = 0; j < other.length; j++) {
        int above = lengths[j];
        if (one[i] == other[j]) {
          left = diagonal + 1;
        } else if (above > left) {
          left = above;
          skipsOne.set(i * other.length + j);
        }
        lengths[j] = (short) left;
        diagonal = above;
      }
    }
    return skipsOne;
  }

  private static byte[] join(List<Match> matches, int length, byte[] one) {
    byte[] joined = new byte[length];
    int end = length;
    for (Match match : matches) {
      end -= match.length();
      System.arraycopy(one, match.one(), joined, end, match.length());
    }
    return joined;
  }

  private static Reply indexes(
      List<Match> matches, int length, long minLength, boolean withLengths) {
    List<Reply> listed = matches.stream()
        .filter(match -> match.length() >= minLength)
        .map(match -> match.reply(withLengths))
        .toList();
    return new Reply.Entries(List.of(
        Reply.text("matches"), new Reply.Array(listed), Reply.text("len"), Reply.of(length)));
  }
}
