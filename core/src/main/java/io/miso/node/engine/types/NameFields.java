package io.miso.node.engine.types;

/** The names in a request, as refusals call the one at fault: by the fields of the published services, which the session calls otherwise. */
public final class NameFields {
  public static final String FUNCTION = "functionBase.serverlessFunctionName";
  public static final String OBJECT = "statefulObjectBase.statefulObjectId";
  public static final String CRDT = "statefulObjectBase.crdtName";

  private NameFields() {}

  /** What the session protocol calls a field of a refusal; others than names have one name everywhere. */
  public static String inSession(String field) {
    return switch (field) {
      case FUNCTION -> "function";
      case OBJECT -> "object_id";
      case CRDT -> "name";
      default -> field;
    };
  }
}
