package io.miso.redis.resp;

import java.util.List;

/** Estimates the heap usage of replies. */
public final class ReplySizes {

  private static final int OVERHEAD = 32;

  private ReplySizes() {}

  /** Returns the size of a reply, or any number above the limit if it is larger. The parts of a reply can be computed on demand, and be very many. */
  public static long of(Reply reply, long limit) {
    if (reply instanceof Reply.Bulk bulk) {
      return OVERHEAD + (long) bulk.bytes().length;
    } else if (reply instanceof Reply.LazyBulk lazy) {
      return OVERHEAD + lazy.size();
    } else if (reply instanceof Reply.Status status) {
      return OVERHEAD + (long) status.text().length();
    } else if (reply instanceof Reply.Failure failure) {
      return OVERHEAD + (long) failure.text().length();
    } else if (reply instanceof Reply.Verbatim verbatim) {
      return OVERHEAD + (long) verbatim.text().length();
    } else if (reply instanceof Reply.BigNumber big) {
      return OVERHEAD + (long) big.digits().length();
    }
    long sum = OVERHEAD;
    for (Reply part : parts(reply)) {
      if (sum > limit) {
        break;
      }
      sum += of(part, limit - sum);
    }
    return sum;
  }

  private static List<? extends Reply> parts(Reply reply) {
    if (reply instanceof Reply.Array array) {
      return array.elements();
    } else if (reply instanceof Reply.Members members) {
      return members.elements();
    } else if (reply instanceof Reply.Entries entries) {
      return entries.keysAndValues();
    } else if (reply instanceof Reply.Pairs pairs) {
      return pairs.elements();
    } else if (reply instanceof Reply.Push push) {
      return push.elements();
    }
    return reply instanceof Reply.Several several ? several.replies() : List.of();
  }
}
