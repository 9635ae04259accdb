package io.miso.crdt;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads the values of tests from a short form of JSON: strings have single quotes or none, and no escapes. */
final class Json {
  private static final Pattern TOKEN = Pattern.compile("'[^']*'|[\\[\\]{}]|[^\\[\\]{}:,\\s]+");

  private Json() {}

  static Value of(String text) {
    return read(
        new ArrayList<>(TOKEN.matcher(text).results().map(MatchResult::group).toList()));
  }

  private static Value read(List<String> tokens) {
    String token = tokens.remove(0);
    if (token.equals("[")) {
      List<Value> elements = new ArrayList<>();
      while (!tokens.get(0).equals("]")) {
        elements.add(read(tokens));
      }
      tokens.remove(0);
      return Value.array(elements);
    }
    if (token.equals("{")) {
      Map<String, Value> members = new HashMap<>();
      for (String name = tokens.remove(0); !name.equals("}"); name = tokens.remove(0)) {
        members.put(name.replace("'", ""), read(tokens));
      }
      return Value.object(members);
    }
    return switch (token) {
      case "null" -> Value.nullValue();
      case "true", "false" -> Value.of(token.equals("true"));
      default ->
        token.matches("-?[0-9].*") ? Value.number(token) : Value.of(token.replace("'", ""));
    };
  }
}
