package io.miso.redis.server;

import io.miso.node.operation.ObjectKey;
import io.miso.redis.command.Call;
import io.miso.redis.command.Command;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.DiscardedException;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.context.ServerContext;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The commands that set up, test and close a connection. */
final class ConnectionCommands {

  /** The {@link Command#merge} of a command that uses no data. */
  static final String CONNECTION_ONLY = "Affects only this connection.";

  private static final Reply PONG = new Reply.Status("PONG");
  private static final Flag[] BEFORE_AUTH = {Flag.NOSCRIPT, Flag.FAST, Flag.NO_AUTH};

  private ConnectionCommands() {}

  static void register(CommandTable table) {
    CommandTable.Group group = table.group("connection");
    add(group, "ping", -1, ConnectionCommands::ping, "Returns PONG, or its argument.", Flag.FAST);
    add(group, "echo", 2, call -> Reply.bulk(call.arg(1)), "Returns its argument.", Flag.FAST);
    add(
        group,
        "select",
        2,
        ConnectionCommands::select,
        "Selects one of the function's 16 databases.",
        Flag.FAST);
    add(
        group,
        "hello",
        -1,
        ConnectionCommands::hello,
        "Selects the protocol version, optionally authenticates, and describes the server.",
        BEFORE_AUTH);
    add(
        group,
        "auth",
        -2,
        ConnectionCommands::auth,
        "Authenticates with a function's name and token.",
        BEFORE_AUTH);
    add(group, "quit", -1, ConnectionCommands::quit, "Closes the connection.", BEFORE_AUTH);
    add(
        group,
        "reset",
        1,
        ConnectionCommands::reset,
        "Returns the connection to its initial state.",
        BEFORE_AUTH);
    add(
        group,
        "readonly",
        1,
        call -> setReadOnly(call, true),
        "Sets a flag for CLIENT LIST. Every node serves reads and writes anyway.",
        Flag.FAST);
    add(
        group,
        "readwrite",
        1,
        call -> setReadOnly(call, false),
        "Clears the flag that READONLY sets.",
        Flag.FAST);
  }

  static void add(
      CommandTable.Group group,
      String name,
      int arity,
      Command.Handler handler,
      String summary,
      Flag... flags) {
    group.add(name, arity, KeySpec.NONE, handler, summary, CONNECTION_ONLY, flags);
  }

  private static Reply ping(Call call) {
    if (call.size() > 2) {
      throw RedisException.arity("ping");
    }
    if (Invocation.of(call).session().isInSubscribedMode()) {
      return Reply.array(Reply.text("pong"), Reply.text(call.size() == 1 ? "" : call.text(1)));
    }
    return call.size() == 1 ? PONG : Reply.bulk(call.arg(1));
  }

  private static Reply select(Call call) {
    long index = call.integer(1);
    if (index != (int) index) {
      throw new RedisException(
          "ERR value is out of range, value must between -2147483648 and 2147483647");
    }
    if (index < 0 || index >= ObjectKey.DATABASES) {
      throw new RedisException("ERR DB index is out of range");
    }
    Invocation.of(call).select((int) index);
    return Reply.OK;
  }

  private static Reply hello(Call call) {
    Session session = Invocation.of(call).session();
    long version = call.size() == 1
        ? session.protocol()
        : call.integer(
            1,
            Long.MIN_VALUE,
            Long.MAX_VALUE,
            "ERR Protocol version is not an integer or out of range");
    if (version != 2 && version != 3) {
      throw new RedisException("NOPROTO unsupported protocol version");
    }
    Login login = session.login();
    String name = session.name();
    int next = 2;
    while (next < call.size()) {
      if (call.option(next).equals("auth") && next + 2 < call.size()) {
        login = authenticate(call, utf8(call, next + 1), next + 2);
        next += 3;
      } else if (call.option(next).equals("setname") && next + 1 < call.size()) {
        name = clientName(call, next + 1);
        next += 2;
      } else {
        throw new RedisException("ERR Syntax error in HELLO option '" + call.text(next) + "'");
      }
    }
    return greet(call, (int) version, login, name);
  }

  private static Reply greet(Call call, int version, Login login, String name) {
    if (!login.mayRead()) {
      throw new RedisException(
          "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> <pass> option can be"
              + " used to authenticate the client and select the RESP protocol version at the same time");
    }
    Session session = Invocation.of(call).session();
    call.afterCommit(() -> {
      session.logIn(login);
      session.setProtocol(version);
      session.details.name = name;
    });
    return new Reply.Entries(List.of(
        Reply.text("server"), Reply.text("redis"),
        Reply.text("version"), Reply.text(ServerContext.REDIS_VERSION),
        Reply.text("proto"), Reply.of(version),
        Reply.text("id"), Reply.of(session.id()),
        Reply.text("mode"), Reply.text("standalone"),
        Reply.text("role"), Reply.text("master"),
        Reply.text("modules"), Reply.EMPTY_ARRAY));
  }

  static String clientName(Call call, int index) {
    return label(call, index, "Client names");
  }

  /** Returns an argument that {@code CLIENT LIST} can show as one word. */
  static String label(Call call, int index, String subject) {
    String text = call.text(index);
    if (text.chars().anyMatch(character -> character < '!' || character > '~')) {
      throw new RedisException(
          "ERR " + subject + " cannot contain spaces, newlines or special characters.");
    }
    if (text.length() > ClientDetails.MAX_LABEL_BYTES) {
      throw new RedisException(
          "ERR " + subject + " cannot be longer than " + ClientDetails.MAX_LABEL_BYTES + " bytes.");
    }
    return text;
  }

  private static Reply auth(Call call) {
    if (call.size() > 3) {
      throw RedisException.syntax();
    }
    Invocation auth = Invocation.of(call);
    if (call.size() == 2 && !auth.server().logins.hasTokens()) {
      throw new RedisException(
          "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?");
    }
    Login login =
        authenticate(call, call.size() == 2 ? Logins.DEFAULT_USER : utf8(call, 1), call.size() - 1);
    call.afterCommit(() -> auth.session().logIn(login));
    return Reply.OK;
  }

  private static Login authenticate(Call call, String user, int passwordIndex) {
    Login login = Invocation.of(call).server().logins.authenticate(user, call.text(passwordIndex));
    if (call.isNested() && !login.function().equals(call.client().function())) {
      // A login takes effect at the commit, so the following commands would use the old function.
      throw new DiscardedException(
          new Reply.Failure(
              "EXECABORT Transaction discarded because of: the user cannot change inside a transaction"));
    }
    return login;
  }

  private static String utf8(Call call, int index) {
    return new String(call.arg(index), StandardCharsets.UTF_8);
  }

  private static Reply quit(Call call) {
    call.afterCommit(Invocation.of(call).session()::closeAfterReply);
    return Reply.OK;
  }

  private static Reply reset(Call call) {
    call.afterCommit(Invocation.of(call).session()::reset);
    return new Reply.Status("RESET");
  }

  private static Reply setReadOnly(Call call, boolean isReadOnly) {
    call.afterCommit(() -> Invocation.of(call).session().details.isReadOnly = isReadOnly);
    return Reply.OK;
  }
}
