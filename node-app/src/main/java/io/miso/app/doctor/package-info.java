/**
 * Diagnoses common problems of a node. It examines the node's environment variables and the
 * responses of nodes, and reports findings with suggested fixes.
 */
@NullMarked
package io.miso.app.doctor;

import org.jspecify.annotations.NullMarked;
