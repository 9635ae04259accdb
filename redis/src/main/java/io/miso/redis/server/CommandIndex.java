package io.miso.redis.server;

import io.miso.redis.command.Command;
import io.miso.redis.command.CommandTable;
import io.miso.redis.context.Statistics;
import io.miso.redis.resp.RedisException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds the command of a request by its bytes, ignoring case and without allocating. */
final class CommandIndex {

  /** Errors quote at most this many bytes of a request. */
  private static final int QUOTED_BYTES = 128;

  /** A command with its counters. */
  record Entry(Command command, Statistics.OfCommand counters) {}

  /** A node of a trie over case-folded names. */
  private static final class Node {
    private @Nullable Node @Nullable [] children;
    private @Nullable Entry entry;

    private @Nullable Node child(int character) {
      int slot = slot(character);
      return children == null || slot < 0 ? null : children[slot];
    }

    private @Nullable Node find(byte[] name) {
      Node node = this;
      for (int i = 0; i < name.length && node != null; i++) {
        node = name[i] == SEPARATOR ? null : node.child(name[i]);
      }
      return node;
    }
  }

  private static final char SEPARATOR = '|';
  private static final String ALPHABET = "abcdefghijklmnopqrstuvwxyz0123456789_-.|";
  private static final byte[] SLOTS = slots();

  private final Node root = new Node();

  CommandIndex(CommandTable table, Statistics statistics) {
    for (Command command : table.all()) {
      Node node = root;
      for (int i = 0; i < command.name().length(); i++) {
        int slot = slot(command.name().charAt(i));
        node.children = node.children == null ? new Node[ALPHABET.length()] : node.children;
        Node child = Objects.requireNonNullElseGet(node.children[slot], Node::new);
        node.children[slot] = child;
        node = child;
      }
      node.entry = new Entry(command, statistics.of(command.name()));
    }
  }

  /** Returns the command or subcommand, or null. The arity is not checked. */
  @Nullable
  Entry find(byte[][] args) {
    Node node = root.find(args[0]);
    Node subcommands = node == null || args.length == 1 ? null : node.child(SEPARATOR);
    if (subcommands != null) {
      node = subcommands.find(args[1]);
    }
    return node == null ? null : node.entry;
  }

  /** Returns the error for a request that {@link #find} does not know. */
  String unknown(byte[][] args) {
    String name = quoted(args[0], QUOTED_BYTES);
    Node node = root.find(args[0]);
    if (node != null && node.child(SEPARATOR) != null) {
      return args.length == 1
          ? arityError(name.toLowerCase(Locale.ROOT))
          : "ERR unknown subcommand '" + quoted(args[1], QUOTED_BYTES) + "'. Try "
              + name.toUpperCase(Locale.ROOT) + " HELP.";
    }
    StringBuilder first = new StringBuilder();
    for (int i = 1; i < args.length && first.length() < QUOTED_BYTES; i++) {
      String argument = quoted(args[i], QUOTED_BYTES - first.length());
      first.append('\'').append(argument).append("' ");
    }
    return "ERR unknown command '" + name + "', with args beginning with: " + first;
  }

  static String arityError(String command) {
    return String.valueOf(RedisException.arity(command).getMessage());
  }

  private static String quoted(byte[] bytes, int max) {
    return new String(bytes, 0, Math.min(bytes.length, max), StandardCharsets.ISO_8859_1);
  }

  private static int slot(int character) {
    return character < 0 ? -1 : SLOTS[character];
  }

  private static byte[] slots() {
    byte[] slots = new byte[Byte.MAX_VALUE + 1];
    for (char character = 0; character < slots.length; character++) {
      slots[character] = (byte) ALPHABET.indexOf(Character.toLowerCase(character));
    }
    return slots;
  }
}
