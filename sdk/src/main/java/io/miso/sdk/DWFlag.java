package io.miso.sdk;

/** A disable-wins flag: if nodes concurrently assign true and false, the result is false. */
public interface DWFlag extends CrdtFlag {}
