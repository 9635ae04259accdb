package io.miso.redis.resp;

import java.nio.charset.StandardCharsets;
import java.util.List;

/** Encodes replies in RESP2 or RESP3 into a queue of limited size. */
public final class ReplyWriter {

  private static final byte[] OK = bytes("+OK\r\n");

  /** The size of a null in RESP3. */
  private static final int MIN_REPLY_BYTES = 3;

  private final ByteQueue output;
  private int maxBytes;
  private boolean isResp3;
  private boolean isFull;

  public ReplyWriter(ByteQueue output, int maxBytes) {
    this.output = output;
    this.maxBytes = maxBytes;
  }

  public void setMaxBytes(int bytes) {
    maxBytes = bytes;
  }

  /** Appends a reply. Returns false, and appends nothing, if the queue would exceed its limit. */
  public boolean write(Reply reply, int protocol) {
    int before = output.size();
    isResp3 = protocol == 3;
    isFull = false;
    try {
      value(reply);
    } catch (RuntimeException e) {
      // A reply can read stored pages on demand. The client must not get half of it.
      output.truncate(before);
      throw e;
    }
    if (isFull || output.size() > maxBytes) {
      output.truncate(before);
      return false;
    }
    return true;
  }

  @SuppressWarnings("ReferenceEquality") // only a shortcut for the most frequent reply
  private void value(Reply reply) {
    if (reply == Reply.OK) {
      output.add(OK);
    } else if (reply instanceof Reply.Bulk bulk) {
      bulk('$', bulk.bytes());
    } else if (reply instanceof Reply.Int integer) {
      number(':', integer.value());
    } else if (reply instanceof Reply.LazyBulk lazy) {
      bulk('$', lazy.bytes().get());
    } else if (reply instanceof Reply.Status status) {
      line('+', status.text());
    } else if (reply instanceof Reply.Failure failure) {
      line('-', failure.text());
    } else if (reply instanceof Reply.Array array) {
      aggregate('*', array.elements());
    } else if (reply instanceof Reply.Several several) {
      several.replies().stream().takeWhile(each -> hasRoom(0)).forEach(this::value);
    } else if (isResp3) {
      resp3(reply);
    } else {
      resp2(reply);
    }
  }

  private void resp2(Reply reply) {
    if (reply instanceof Reply.Null missing) {
      number(missing.isArray() ? '*' : '$', -1);
    } else if (reply instanceof Reply.Real real) {
      bulk('$', bytes(Numbers.format(real.value())));
    } else if (reply instanceof Reply.Bool bool) {
      number(':', bool.value() ? 1 : 0);
    } else if (reply instanceof Reply.BigNumber big) {
      bulk('$', bytes(big.digits()));
    } else if (reply instanceof Reply.Verbatim verbatim) {
      bulk('$', bytes(verbatim.text()));
    } else if (reply instanceof Reply.Members members) {
      aggregate('*', members.elements());
    } else if (reply instanceof Reply.Entries entries) {
      aggregate('*', entries.keysAndValues());
    } else if (reply instanceof Reply.Pairs pairs) {
      aggregate('*', pairs.elements());
    } else {
      aggregate('*', ((Reply.Push) reply).elements());
    }
  }

  private void resp3(Reply reply) {
    if (reply instanceof Reply.Null) {
      line('_', "");
    } else if (reply instanceof Reply.Real real) {
      line(',', Numbers.format(real.value()));
    } else if (reply instanceof Reply.Bool bool) {
      line('#', bool.value() ? "t" : "f");
    } else if (reply instanceof Reply.BigNumber big) {
      line('(', big.digits());
    } else if (reply instanceof Reply.Verbatim verbatim) {
      bulk('=', bytes(verbatim.format() + ":" + verbatim.text()));
    } else if (reply instanceof Reply.Members members) {
      aggregate('~', members.elements());
    } else if (reply instanceof Reply.Entries entries) {
      number('%', entries.keysAndValues().size() / 2);
      values(entries.keysAndValues());
    } else if (reply instanceof Reply.Pairs pairs) {
      number('*', pairs.elements().size() / 2);
      for (int i = 0; i < pairs.elements().size() && !isFull; i += 2) {
        aggregate('*', pairs.elements().subList(i, i + 2));
      }
    } else {
      aggregate('>', ((Reply.Push) reply).elements());
    }
  }

  private void aggregate(char type, List<? extends Reply> elements) {
    number(type, elements.size());
    values(elements);
  }

  private void values(List<? extends Reply> replies) {
    if (!hasRoom((long) MIN_REPLY_BYTES * replies.size())) {
      return;
    }
    for (Reply reply : replies) {
      if (!hasRoom(0)) {
        return;
      }
      value(reply);
    }
  }

  private void bulk(char type, byte[] bytes) {
    if (hasRoom(bytes.length)) {
      number(type, bytes.length);
      output.add(bytes);
      endLine();
    }
  }

  private void line(char type, String text) {
    if (hasRoom(text.length())) {
      output.add(type);
      output.add(bytes(text.replace('\r', ' ').replace('\n', ' ')));
      endLine();
    }
  }

  private void number(char type, long value) {
    output.add(type);
    if (value < 0) {
      output.add(Numbers.bytes(value));
    } else {
      digits(value);
    }
    endLine();
  }

  private void digits(long value) {
    if (value >= 10) {
      digits(value / 10);
    }
    output.add((char) ('0' + value % 10));
  }

  private void endLine() {
    output.add('\r');
    output.add('\n');
  }

  private boolean hasRoom(long count) {
    isFull |= count > maxBytes - output.size();
    return !isFull;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
