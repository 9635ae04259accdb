/** Who may do what: certificates of nodes and tokens of functions, from one directory of files. In: those files, and what callers show. Out: what is granted, or why not. */
@org.jspecify.annotations.NullMarked
package io.miso.node.security;
