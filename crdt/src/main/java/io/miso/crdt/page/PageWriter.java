package io.miso.crdt.page;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.ArrayDeque;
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
  private record Visit(
      Page page, @Nullable Branch branch, Iterator<Page> children, Exposure exposure) {}

  /** The pages of a subtree that further insertions will replace. */
  private enum Exposure {
    NONE,
    LAST_PATH,
    ALL;

    Exposure ofChild(boolean isLast) {
      return this == LAST_PATH && !isLast ? NONE : this;
    }
  }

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
      PageIds ids = new PageIds(file.nextNumber.get());
      Map<Long, byte[]> batch = new LinkedHashMap<>();
      long storedBytes = 0;
      while (storedBytes < PageLimits.BATCH_BYTES && findNext()) {
        Visit visit = path.pop();
        Staged next = stage(visit, ids);
        staged.put(visit.page, next);
        batch.put(next.link.id(), next.stored);
        storedBytes += next.link.ownBytes();
      }
      if (!batch.isEmpty()) {
        file.nextNumber.set(ids.nextNumber());
        file.medium.write(batch, ids.nextNumber(), storedBytes);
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
        PageTree tree = trees.next();
        enter(tree.root, tree.growsAtItsEnd() ? Exposure.LAST_PATH : Exposure.ALL);
      } else if (visit.children.hasNext()) {
        Page child = visit.children.next();
        enter(child, visit.exposure.ofChild(!visit.children.hasNext()));
      } else if (linkTo(visit.page) == null) {
        return true;
      } else {
        path.pop(); // Another writer has saved it between two steps.
      }
    }
    return false;
  }

  private void enter(Page page, Exposure exposure) {
    if (page.count > 0 && linkTo(page) == null) {
      Branch branch = page.height == 0 ? null : page.branch();
      path.push(new Visit(
          page,
          branch,
          branch == null
              ? Collections.emptyIterator()
              : Arrays.asList(branch.children).iterator(),
          exposure));
    }
  }

  private @Nullable PageLink linkTo(Page page) {
    PageLink saved = file.linkTo(page);
    Staged pending = saved == null ? staged.get(page) : null;
    return pending == null ? saved : pending.link;
  }

  private Staged stage(Visit visit, PageIds ids) {
    Page page = visit.page;
    boolean isLasting = visit.exposure == Exposure.NONE;
    if (visit.branch != null) {
      byte[] branch = encode(visit.branch.separators, visit.branch.children);
      return stage(page, ids.next(isLasting), visit.branch, branch);
    }
    PatchedLeaf leaf = page.patched();
    PageLink base = leaf == null ? null : file.linkTo(leaf.base());
    if (leaf != null && base != null) {
      byte[] patch = leaf.encode(base);
      if (leaf.base().length + patch.length - page.length <= page.length / SURPLUS_PARTS) {
        return stage(page, ids.next(false), leaf, patch);
      }
    }
    byte[] rows = page.rows();
    return stage(page, ids.next(isLasting), rows, rows);
  }

  private static Staged stage(Page page, long id, Object content, byte[] stored) {
    int patchBytes = content instanceof PatchedLeaf ? stored.length : 0;
    return new Staged(
        PageLink.to(page, id, PageLink.checksum(stored), patchBytes), content, stored);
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
