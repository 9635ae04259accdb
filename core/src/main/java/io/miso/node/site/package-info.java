/** The values that describe sites and their uplinks (docs/adr/0047-sites.md): which objects cross an uplink, and on which terms. */
@NullMarked
package io.miso.node.site;

import org.jspecify.annotations.NullMarked;
