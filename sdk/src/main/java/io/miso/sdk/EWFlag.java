package io.miso.sdk;

/** An enable-wins flag: if nodes concurrently assign true and false, the result is true. */
public interface EWFlag extends CrdtFlag {}
