package io.miso.node.site;

/**
 * The limits in a site's certificate. Its holder can be a peer of the nodes of that site, a child of the parent site, and a parent of the sites whose
 * certificates name it. Unless it grants everything, its peers must have a site's certificate too.
 *
 * @param parent empty if the parent must have a certificate of the whole cluster
 */
public record SitePermit(String site, String parent, Grant grant) {}
