package io.miso.redis.command;

/** The properties of a command. {@code COMMAND} reports most of them under their lower-case names. */
public enum Flag {
  WRITE,
  READONLY,
  /** The command can need more memory. */
  DENYOOM,
  /** The command concerns the whole node. If the node requires tokens, it needs an operator's. */
  ADMIN,
  PUBSUB,
  /** A script cannot call the command. */
  NOSCRIPT,
  BLOCKING,
  FAST,
  /** A client can send the command before it has authenticated. */
  NO_AUTH,
  /** The command cannot be part of {@code MULTI}. */
  NO_MULTI,
  /** The command writes, or not, depending on its arguments. */
  MAY_REPLICATE,
  /** The write takes effect whatever the earlier value, so a new key needs no initial fetch from peers. Not reported. */
  BLIND
}
