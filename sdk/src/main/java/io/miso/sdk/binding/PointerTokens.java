package io.miso.sdk.binding;

/** Converts between the name of a member and its token in a JSON pointer (RFC 6901). */
public final class PointerTokens {

  private PointerTokens() {}

  public static String escape(String name) {
    return name.replace("~", "~0").replace("/", "~1");
  }

  public static String unescape(String token) {
    return token.replace("~1", "/").replace("~0", "~");
  }
}
