/** Gives a Spring Boot application a {@link io.miso.sdk.Miso} bean. */
@NullMarked
package io.miso.spring;

import org.jspecify.annotations.NullMarked;
