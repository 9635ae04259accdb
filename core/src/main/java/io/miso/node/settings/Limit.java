package io.miso.node.settings;

/** The limits on the resources that clients and peers can use, each with its setting. */
public enum Limit {
  HEAP("limits.heap"),
  NAME_BYTES("limits.name-bytes"),
  VALUE_BYTES("limits.value-bytes"),
  REQUEST_BYTES("limits.request-bytes"),
  REQUEST_BYTES_IN_FLIGHT("limits.request-bytes-in-flight"),
  REQUEST_BYTES_PER_FUNCTION("limits.request-bytes-per-function"),
  CALLS_PER_FUNCTION("limits.calls-per-function"),
  REQUEST_TIME("limits.request-time"),
  ELEMENTS_PER_CRDT("limits.elements-per-crdt"),
  FIELDS_PER_MAP("limits.fields-per-map"),
  MAP_DEPTH("limits.map-depth"),
  KEY_BYTES("limits.key-bytes"),
  CRDTS_PER_OBJECT("limits.crdts-per-object"),
  OBJECTS_PER_FUNCTION("limits.objects-per-function"),
  FUNCTIONS("limits.functions"),
  INSTANCES_PER_FUNCTION("limits.instances-per-function"),
  STASHED_OPERATIONS("limits.stashed-operations"),
  SYNCS("limits.syncs"),
  CONNECTIONS("connections.max"),
  MANAGEMENT_CONNECTIONS("connections.management"),
  FREE_DESCRIPTORS("connections.free-descriptors"),
  HEADER_BYTES("connections.header-bytes"),
  REPLY_BYTES("connections.reply-bytes"),
  SESSIONS("sessions.max"),
  SESSIONS_PER_FUNCTION("sessions.per-function"),
  WATCHES_PER_FUNCTION("sessions.watches-per-function"),
  UNANSWERED("sessions.max-in-flight"),
  REFERENCES("sessions.references"),
  WATCHES("sessions.watches"),
  CONNECTED_PEERS("peers.max-connected"),
  FRAME_BYTES("replication.max-frame-bytes"),
  CHILD_SITES("site.max-children"),
  DISK_SPACE("storage.directory"),
  DISK_QUOTA("storage.quotas");

  private final String key;

  Limit(String key) {
    this.key = key;
  }

  /**
   * Returns the identifier of this limit in metrics and status responses. It is the name that the
   * setting had in release 0.2, and does not change when the setting is renamed.
   */
  public String setting() {
    return "miso." + RenamedSettings.formerKey(key);
  }

  /** Returns the current name of the setting, for messages: {@code miso.connections.max}. */
  public String documentedName() {
    return "miso." + key;
  }

  /** Returns the current name for a {@link #setting()}, or the argument if no limit matches. */
  public static String documentedNameOf(String setting) {
    for (Limit limit : values()) {
      if (limit.setting().equals(setting)) {
        return limit.documentedName();
      }
    }
    return setting;
  }
}
