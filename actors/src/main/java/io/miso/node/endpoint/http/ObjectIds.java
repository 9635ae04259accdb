package io.miso.node.endpoint.http;

import io.miso.node.operation.ObjectKey;

/** The form of object ids in paths and lists. The default object is {@code -}, so an id of dashes only gets one more dash. */
final class ObjectIds {
  private ObjectIds() {}

  static ObjectKey parse(String function, String segment) {
    return ObjectKey.of(function, isDashes(segment) ? segment.substring(1) : segment);
  }

  static String format(ObjectKey object) {
    String id = object.isDefault() ? "" : object.objectId();
    return isDashes(id) ? id + "-" : id;
  }

  private static boolean isDashes(String text) {
    return text.chars().allMatch(each -> each == '-');
  }
}
