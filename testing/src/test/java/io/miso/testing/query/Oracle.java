package io.miso.testing.query;

import io.miso.sdk.Filter;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Answers queries with SQLite's JSON functions. Strings must need no escapes. */
final class Oracle implements AutoCloseable {
  private final Connection database;

  Oracle() throws SQLException {
    database = DriverManager.getConnection("jdbc:sqlite::memory:");
    execute("create table documents (id text primary key, json text)");
  }

  void replaceAll(Map<String, Map<String, @Nullable Object>> documents) throws SQLException {
    execute("delete from documents");
    for (Map.Entry<String, Map<String, @Nullable Object>> each : documents.entrySet()) {
      execute("insert into documents values ('%s', '%s')"
          .formatted(each.getKey(), json(each.getValue())));
    }
  }

  List<String> ids(RandomQuery query) throws SQLException {
    StringBuilder order = new StringBuilder();
    for (String field : query.order()) {
      String direction = field.startsWith("-") ? " desc, " : ", ";
      String path = path(field.substring(field.indexOf('/')));
      for (String key : sortKeys(path)) {
        order.append(key).append(direction);
      }
    }
    String sql = "select id from documents where instr(id, '%s') = 1 and %s order by %s id limit %d"
        .formatted(
            query.idPrefix(),
            condition(query.filter()),
            order,
            query.limit() == 0 ? -1 : query.limit());
    List<String> ids = new ArrayList<>();
    try (PreparedStatement select = database.prepareStatement(sql);
        ResultSet rows = select.executeQuery()) {
      while (rows.next()) {
        ids.add(rows.getString(1));
      }
    }
    return ids;
  }

  /** The only short arrays in the documents are pairs. */
  private static List<String> sortKeys(String path) {
    String isTuple = """
        (json_array_length(json, %1$s) = 2 and json_type(json -> %1$s, '$[0]') = 'integer'
          and json_type(json -> %1$s, '$[1]') = 'integer')""".formatted(path);
    return List.of(
        """
        case json_type(json, %s) when 'null' then 1 when 'false' then 2 when 'true' then 3
          when 'integer' then 4 when 'real' then 4 when 'text' then 5 when 'array' then iif(%s, 6, 7)
          when 'object' then 8 else 0 end""".formatted(path, isTuple),
        """
        case json_type(json, %1$s) when 'array' then iif(%2$s, json -> %1$s ->> 0, 0) when 'object' then 0
          when 'text' then substr(cast(json ->> %1$s as blob), 1, 256)
          else json ->> %1$s end""".formatted(path, isTuple),
        "iif(%2$s, json -> %1$s ->> 1, 0)".formatted(path, isTuple));
  }

  private static String condition(Filter filter) {
    String type = "json_type(json, %s)".formatted(path(filter.path()));
    String value = "(json ->> %s)".formatted(path(filter.path()));
    Object first = filter.operands().isEmpty() ? null : filter.operands().get(0);
    String sql = switch (filter.kind()) {
      case AND -> joined(filter.parts().stream().map(Oracle::condition).toList(), "and", "1");
      case OR -> joined(filter.parts().stream().map(Oracle::condition).toList(), "or", "0");
      case NOT -> "not " + condition(filter.parts().get(0));
      case EXISTS -> type + " is not null";
      case IN ->
        joined(
            filter.operands().stream()
                .map(each -> compared(type, value, "=", each))
                .toList(),
            "or",
            "0");
      case LESS -> compared(type, value, "<", first);
      case AT_MOST -> compared(type, value, "<=", first);
      case GREATER -> compared(type, value, ">", first);
      case AT_LEAST -> compared(type, value, ">=", first);
      case PREFIX -> "%s = 'text' and instr(%s, '%s') = 1".formatted(type, value, first);
      case CONTAINS ->
        "%s = 'array' and exists (select 1 from json_each(documents.json, %s) where %s)"
            .formatted(type, path(filter.path()), compared("type", "atom", "=", first));
    };
    return "coalesce((" + sql + "), 0)";
  }

  private static String compared(
      String type, String value, String operator, @Nullable Object operand) {
    if (operand == null) {
      return type + " = 'null'";
    }
    String types = "'integer', 'real'";
    if (operand instanceof Boolean) {
      types = "'true', 'false'";
    } else if (operand instanceof String) {
      types = "'text'";
    }
    String literal = operand instanceof String ? "'" + operand + "'" : operand.toString();
    return "(%s in (%s) and %s %s %s)".formatted(type, types, value, operator, literal);
  }

  private static String joined(List<String> conditions, String operator, String ifNone) {
    return conditions.isEmpty() ? ifNone : String.join(" " + operator + " ", conditions);
  }

  private static String path(String pointer) {
    return "'$" + pointer.replace('/', '.') + "'";
  }

  private static String json(@Nullable Object value) {
    if (value instanceof Map<?, ?> members) {
      return members.entrySet().stream()
          .map(member -> json(member.getKey()) + ":" + json(member.getValue()))
          .collect(Collectors.joining(",", "{", "}"));
    }
    if (value instanceof List<?> items) {
      return items.stream().map(Oracle::json).collect(Collectors.joining(",", "[", "]"));
    }
    return value instanceof String ? "\"" + value + "\"" : String.valueOf(value);
  }

  private void execute(String sql) throws SQLException {
    try (PreparedStatement statement = database.prepareStatement(sql)) {
      statement.execute();
    }
  }

  @Override
  public void close() throws SQLException {
    database.close();
  }
}
