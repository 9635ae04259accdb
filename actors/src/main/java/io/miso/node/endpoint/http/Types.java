package io.miso.node.endpoint.http;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.types.DataTypes;
import io.miso.node.operation.TypeViews;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The data types of the API, which it names by their labels. Redis strings and hashes are reached through their views. */
final class Types {
  static final List<CrdtType> ALL = Arrays.stream(CrdtType.values())
      .filter(type -> TypeViews.listed(type, true) == type)
      .toList();

  static final List<CrdtType> EXPIRING =
      ALL.stream().filter(type -> DataTypes.of(type).canExpire()).toList();

  private Types() {}

  static List<String> labels(List<CrdtType> types) {
    return types.stream().map(CrdtType::label).toList();
  }

  static Optional<CrdtType> find(String label) {
    return ALL.stream().filter(type -> type.label().equals(label)).findFirst();
  }

  static String unknown(String label) {
    return "unknown type " + Problem.quote(label) + "; the types are "
        + String.join(", ", labels(ALL));
  }
}
