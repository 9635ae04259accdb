package io.miso.crdt.page;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Saves the pages of some trees that a file lacks, in batches of bounded size and children first. Discard it after a failure. Not thread-safe. */
public final class PageWriter {
  /** A page on the path of the walk. It holds its branch, which may otherwise be evicted if it comes from another file. */
  private record Visit(Page page, @Nullable Branch branch, Iterator<Page> children) {}

  private record Staged(PageLink link, Object content) {}

  private final PageFile file;
  private final Iterator<PageTree> trees;
  private final Deque<Visit> path = new ArrayDeque<>();
  private final Map<Page, Staged> staged = new LinkedHashMap<>();

  public PageWriter(PageFile file, List<PageTree> trees) {
    this.file = file;
    this.trees = trees.iterator();
  }

  /** Writes all remaining pages. */
  public void finish() throws IOException {
    boolean isDone = false;
    while (!isDone) {
      isDone = step();
    }
  }

  /** Writes one batch. Returns true if the trees are saved. */
  public boolean step() throws IOException {
    synchronized (file.writeLock) {
      long firstId = file.nextId.get();
      List<byte[]> batch = new ArrayList<>();
      long leafBytes = 0;
      for (long bytes = 0; bytes < PageLimits.BATCH_BYTES && findNext(); ) {
        Visit visit = path.pop();
        batch.add(stage(visit));
        bytes += visit.page.length;
        leafBytes += visit.branch == null ? visit.page.leafBytes : 0;
      }
      if (!batch.isEmpty()) {
        file.medium.write(firstId, batch, leafBytes);
      }
      staged.forEach((page, each) -> file.saved(page, each.link, each.content));
      staged.clear();
      if (findNext()) {
        return false;
      }
      file.saves.incrementAndGet();
      return true;
    }
  }

  /** Extends the path to an unsaved page whose children are saved or staged. Returns false if there is none. */
  private boolean findNext() {
    while (!path.isEmpty() || trees.hasNext()) {
      Visit visit = path.peek();
      if (visit == null) {
        enter(trees.next().root);
      } else if (visit.children.hasNext()) {
        enter(visit.children.next());
      } else if (linkTo(visit.page) == null) {
        return true;
      } else {
        path.pop(); // Another writer has saved it between two steps.
      }
    }
    return false;
  }

  private void enter(Page page) {
    if (page.count > 0 && linkTo(page) == null) {
      Branch branch = page.height == 0 ? null : page.branch();
      path.push(new Visit(
          page,
          branch,
          branch == null
              ? Collections.emptyIterator()
              : Arrays.asList(branch.children).iterator()));
    }
  }

  private @Nullable PageLink linkTo(Page page) {
    PageLink saved = file.linkTo(page);
    Staged pending = saved == null ? staged.get(page) : null;
    return pending == null ? saved : pending.link;
  }

  private byte[] stage(Visit visit) {
    byte[] stored = visit.branch == null ? visit.page.rows() : encode(visit.branch);
    PageLink link =
        PageLink.to(visit.page, file.nextId.getAndIncrement(), PageLink.checksum(stored));
    staged.put(visit.page, new Staged(link, visit.branch == null ? stored : visit.branch));
    return stored;
  }

  private byte[] encode(Branch branch) {
    ByteWriter out = new ByteWriter(
            PageLink.USUAL_BYTES * branch.children.length + branch.separators.length)
        .putVarint(branch.children.length);
    for (Page child : branch.children) {
      requireNonNull(linkTo(child), "a branch is saved before its child").writeTo(out);
    }
    return out.putBytes(branch.separators).toArray();
  }
}
