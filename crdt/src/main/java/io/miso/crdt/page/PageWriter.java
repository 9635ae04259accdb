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

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Staged(PageLink link, Object content, byte[] stored) {}

  /** A patch and its base may exceed the merged leaf by this fraction. It must stay below the share of garbage that starts a sweep. */
  private static final int SURPLUS_PARTS = 3;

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
      long storedBytes = 0;
      while (storedBytes < PageLimits.BATCH_BYTES && findNext()) {
        Visit visit = path.pop();
        Staged next = stage(visit);
        staged.put(visit.page, next);
        batch.add(next.stored);
        storedBytes += next.link.ownBytes();
      }
      if (!batch.isEmpty()) {
        file.medium.write(firstId, batch, storedBytes);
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

  private Staged stage(Visit visit) {
    Page page = visit.page;
    if (visit.branch != null) {
      return stage(page, visit.branch, encode(visit.branch.separators, visit.branch.children));
    }
    PatchedLeaf leaf = page.patched();
    PageLink base = leaf == null ? null : file.linkTo(leaf.base());
    if (leaf != null && base != null) {
      byte[] patch = leaf.encode(base);
      if (leaf.base().length + patch.length - page.length <= page.length / SURPLUS_PARTS) {
        return stage(page, leaf, patch);
      }
    }
    byte[] rows = page.rows();
    return stage(page, rows, rows);
  }

  private Staged stage(Page page, Object content, byte[] stored) {
    int patchBytes = content instanceof PatchedLeaf ? stored.length : 0;
    return new Staged(
        PageLink.to(page, file.nextId.getAndIncrement(), PageLink.checksum(stored), patchBytes),
        content,
        stored);
  }

  private byte[] encode(byte[] rows, Page... children) {
    ByteWriter out = new ByteWriter(PageLink.USUAL_BYTES * children.length + rows.length)
        .putVarint(children.length);
    for (Page child : children) {
      requireNonNull(linkTo(child), "a page is saved before its child").writeTo(out);
    }
    return out.putBytes(rows).toArray();
  }
}
