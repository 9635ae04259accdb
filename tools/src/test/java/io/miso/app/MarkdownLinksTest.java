package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.commonmark.ext.heading.anchor.IdGenerator;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Code;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the relative links in the repository's Markdown files lead to files and headings. */
final class MarkdownLinksTest {
  private static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();
  private static final Set<String> NOT_OURS = Set.of(".git", "target", "node_modules");

  @Test
  void everyRelativeLinkAndAnchor_resolves() throws IOException {
    assertThat(brokenLinks(REPOSITORY)).isEmpty();
  }

  @Test
  void everyPageOfTheManual_isInItsContents() throws IOException {
    Path manual = REPOSITORY.resolve("docs");
    List<String> pages = markdownFiles(manual).stream()
        .filter(page -> manual.equals(page.getParent()) && !page.endsWith("README.md"))
        .map(page -> page.getFileName().toString())
        .toList();

    assertThat(pages).isNotEmpty().isSubsetOf(Page.read(manual.resolve("README.md")).links);
  }

  @Test
  void missingFilesAndHeadings_areReported(@TempDir Path root) throws IOException {
    Files.writeString(root.resolve("b.md"), "# Where `add(5)` goes\n## Twice\n## Twice\n");
    Files.writeString(root.resolve("a.md"), """
        # Top
        [good](b.md#where-add5-goes) [good](b.md#twice-1) [good](#top) [good](https://example.com/x)
        `[code](no.md)` [link over
        two lines](c.md) ![image](d.png) [heading](b.md#top) [own heading](#twice) [outside](..)
        """);

    assertThat(brokenLinks(root))
        .containsExactly("a.md: c.md", "a.md: d.png", "a.md: b.md#top", "a.md: #twice", "a.md: ..");
  }

  private static List<String> brokenLinks(Path root) throws IOException {
    Map<Path, Page> pages = new TreeMap<>();
    for (Path file : markdownFiles(root)) {
      pages.put(file, Page.read(file));
    }
    List<String> broken = new ArrayList<>();
    for (Map.Entry<Path, Page> page : pages.entrySet()) {
      Path file = page.getKey();
      for (String link : page.getValue().links) {
        URI uri = URI.create(link);
        if (uri.isAbsolute()) {
          continue;
        }
        Path target =
            uri.getPath().isEmpty() ? file : file.resolveSibling(uri.getPath()).normalize();
        boolean lacksHeading = uri.getFragment() != null
            && pages.containsKey(target)
            && !pages.get(target).anchors.contains(uri.getFragment());
        if (!target.startsWith(root) || !Files.exists(target) || lacksHeading) {
          broken.add(root.relativize(file) + ": " + link);
        }
      }
    }
    return broken;
  }

  private static List<Path> markdownFiles(Path root) throws IOException {
    List<Path> files = new ArrayList<>();
    Files.walkFileTree(root, new SimpleFileVisitor<>() {
      @Override
      public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
        boolean isForeign = NOT_OURS.contains(String.valueOf(folder.getFileName()))
            || Files.exists(folder.resolve("pyvenv.cfg"));
        return isForeign && !folder.equals(root)
            ? FileVisitResult.SKIP_SUBTREE
            : FileVisitResult.CONTINUE;
      }

      @Override
      public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
        if (file.toString().endsWith(".md")) {
          files.add(file);
        }
        return FileVisitResult.CONTINUE;
      }
    });
    return files;
  }

  /** The link targets of one file, and the anchors that GitHub generates for its headings. */
  private static final class Page extends AbstractVisitor {
    private final List<String> links = new ArrayList<>();
    private final Set<String> anchors = new HashSet<>();
    private final IdGenerator ids = IdGenerator.builder().build();
    private final StringBuilder text = new StringBuilder();

    static Page read(Path file) throws IOException {
      Page page = new Page();
      Parser.builder().build().parse(Files.readString(file)).accept(page);
      return page;
    }

    @Override
    public void visit(Heading heading) {
      text.setLength(0);
      visitChildren(heading);
      anchors.add(ids.generateId(text.toString()));
    }

    @Override
    public void visit(Text words) {
      text.append(words.getLiteral());
    }

    @Override
    public void visit(Code code) {
      text.append(code.getLiteral());
    }

    @Override
    public void visit(Link link) {
      links.add(link.getDestination());
      visitChildren(link);
    }

    @Override
    public void visit(Image image) {
      links.add(image.getDestination());
    }
  }
}
