package io.miso.node.engine.types;

/**
 * The field names by which a refusal identifies an invalid name in a request. They are those of the
 * legacy services; the session protocol uses different ones.
 */
public final class NameFields {
  public static final String FUNCTION = "functionBase.serverlessFunctionName";
  public static final String OBJECT = "statefulObjectBase.statefulObjectId";
  public static final String CRDT = "statefulObjectBase.crdtName";

  private NameFields() {}

  /**
   * Returns the session protocol's name for a field of a refusal. All other fields have the same
   * name in both APIs.
   */
  public static String inSession(String field) {
    return switch (field) {
      case FUNCTION -> "function";
      case OBJECT -> "object_id";
      case CRDT -> "name";
      default -> field;
    };
  }
}
