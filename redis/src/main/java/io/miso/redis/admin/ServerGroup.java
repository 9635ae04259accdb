package io.miso.redis.admin;

import io.miso.redis.command.Command;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;

/** Adds commands that have no keys and concern only this node. */
record ServerGroup(CommandTable table) {

  static final String THIS_NODE = "Concerns only this node.";

  void add(String name, int arity, Command.Handler handler, String summary, Flag... flags) {
    table.group("server").add(name, arity, KeySpec.NONE, handler, summary, THIS_NODE, flags);
  }
}
