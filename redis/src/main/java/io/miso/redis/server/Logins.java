package io.miso.redis.server;

import io.miso.node.security.Caller;
import io.miso.node.security.Guard;
import io.miso.node.settings.Names;
import io.miso.node.settings.NodeSettings;
import io.miso.redis.resp.RedisException;

/** Authenticates clients with the node's tokens. The user name is a function, and the password is a token. */
final class Logins {

  static final String DEFAULT_USER = "default";

  private final Guard guard;
  private final Names names;
  private final Login anonymous;

  Logins(Guard guard, Names names, NodeSettings settings) {
    this.guard = guard;
    this.names = names;
    boolean isOpen =
        !guard.isOn() || settings.security().isOpenTo(NodeSettings.Security.OpenTo.FUNCTIONS);
    this.anonymous = Login.of(settings.redis().function(), guard.holder(""), isOpen, isOpen);
  }

  /** Returns the login of a new connection. */
  Login anonymous() {
    return anonymous;
  }

  /** Returns true if the node has tokens, even if it also serves clients without one. */
  boolean hasTokens() {
    return guard.isOn();
  }

  /** Returns the login of a user, or throws a {@link RedisException}. A node without tokens accepts any password. */
  Login authenticate(String user, String password) {
    String function = user.equals(DEFAULT_USER) ? anonymous.function() : user;
    Caller caller = guard.holder(password);
    if (names.faultOf(function).isPresent() || guard.mayUse(caller, function) != null) {
      throw new RedisException("WRONGPASS invalid username-password pair or user is disabled.");
    }
    return Login.of(function, caller, true, guard.mayChange(caller, function));
  }

  /** Returns true if the token of a login has expired or has been revoked. */
  boolean hasEnded(Login login) {
    return guard.isOn() && login.mayRead() && guard.leave(login.caller(), login.function()) != null;
  }

  boolean isOperator(Login login) {
    return guard.mayOperate(login.caller());
  }

  /** Like {@link #isOperator}, but reports a client that lacks the permission. */
  boolean authorizeOperator(Login login) {
    return guard.refusalOfOperator(login.caller()).isEmpty();
  }
}
