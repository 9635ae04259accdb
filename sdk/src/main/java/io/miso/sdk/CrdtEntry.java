package io.miso.sdk;

/**
 * The name and type of a CRDT in an object.
 *
 * @param type the name of the data type, for example {@code GCOUNTER}, {@code PNCOUNTER},
 *     {@code GSET}, {@code OR_SET}, {@code MV_REGISTER} or {@code EW_FLAG}; a newer node may return
 *     names that this SDK does not know
 */
public record CrdtEntry(String name, String type) {}
