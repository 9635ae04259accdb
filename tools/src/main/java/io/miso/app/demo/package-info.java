/**
 * The demos: a function that adds up integers on several nodes, and two nodes in a network
 * partition. Each starts processes, compares their results, stops them and prints a report.
 */
@NullMarked
package io.miso.app.demo;

import org.jspecify.annotations.NullMarked;
