package io.miso.redis.lua;

/** The only userdata that scripts can obtain. */
public enum Userdata {
  /** The null pointer, which stands for JSON's {@code null}. */
  NULL
}
