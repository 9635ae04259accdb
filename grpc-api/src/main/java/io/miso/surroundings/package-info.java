/**
 * Reads a process's environment in the same way for nodes, the SDK and the command line: variables,
 * the host name, node addresses, and how to connect to them.
 */
package io.miso.surroundings;
