package io.miso.app.console;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpCharsets;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** A static file of the console. */
record PageFile(String resource, ContentType type) {
  /** The path of uPlot in its WebJar. The version must match the POM. */
  private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/uPlot.";

  private static final ContentType SCRIPT =
      MediaTypes.APPLICATION_JAVASCRIPT.toContentType(HttpCharsets.UTF_8);
  private static final ContentType STYLE = MediaTypes.TEXT_CSS.toContentType(HttpCharsets.UTF_8);

  /** The files by their path relative to the console. */
  private static final Map<String, PageFile> FILES = Map.ofEntries(
      Map.entry("", new PageFile("page.html", ContentTypes.TEXT_HTML_UTF8)),
      Map.entry("/page.css", new PageFile("page.css", STYLE)),
      Map.entry("/icon.svg", new PageFile("icon.svg", MediaTypes.IMAGE_SVG_XML.toContentType())),
      script("page.js"),
      script("entries.js"),
      script("faults.js"),
      script("keys.js"),
      script("lists.js"),
      script("plots.js"),
      script("primaries.js"),
      script("redis.js"),
      script("sites.js"),
      script("table.js"),
      script("text.js"),
      script("triggers.js"),
      script("verdict.js"),
      Map.entry("/uplot.css", new PageFile(UPLOT + "min.css", STYLE)),
      Map.entry("/uplot.js", new PageFile(UPLOT + "iife.min.js", SCRIPT)));

  private static Map.Entry<String, PageFile> script(String name) {
    return Map.entry("/" + name, new PageFile(name, SCRIPT));
  }

  static Optional<PageFile> at(String path) {
    return Optional.ofNullable(FILES.get(path));
  }

  HttpResponse answer() {
    try (InputStream content =
        Objects.requireNonNull(PageFile.class.getResourceAsStream(resource), resource)) {
      return HttpResponse.create().withEntity(HttpEntities.create(type, content.readAllBytes()));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the console's files from the daemon's jar", e);
    }
  }
}
