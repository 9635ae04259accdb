/**
 * Authentication and authorization: node certificates and function tokens, configured by one
 * directory of files. Its inputs are those files and the callers' credentials. Its output is a
 * permission or the reason for a refusal.
 */
@org.jspecify.annotations.NullMarked
package io.miso.node.security;
