package io.miso.sdk.binding.proxy;

import io.miso.sdk.Documents;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.Filter;
import io.miso.sdk.IndexInfo;
import io.miso.sdk.Match;
import io.miso.sdk.MatchChange;
import io.miso.sdk.MisoException;
import io.miso.sdk.Names;
import io.miso.sdk.Query;
import io.miso.sdk.QueryPage;
import io.miso.sdk.Watch;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.PartEncoder;
import io.miso.sdk.binding.QuerySpec;
import io.miso.sdk.binding.QuerySpec.IndexAction;
import io.miso.sdk.binding.proxy.Place.Way;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A query over any binding. */
final class BoundQuery<T> implements Documents<T> {
  private static final int DEFAULT_PAGE = 100;

  private final Way way;
  private final ElementType<T> type;
  private final QuerySpec spec;

  BoundQuery(Way way, String name, ElementType<T> type) {
    this(
        way,
        type,
        new QuerySpec(
            Names.require(CrdtRef.NAME, name), "", Filter.allOf(), List.of(), 0, false, ""));
  }

  private BoundQuery(Way way, ElementType<T> type, QuerySpec spec) {
    this.way = way;
    this.type = type;
    this.spec = spec;
  }

  @Override
  public Query<T> where(Filter filter) {
    Filter encoded = filter.encoded((path, value) -> PartEncoder.plain(type, path, value));
    return with(spec.idPrefix(), spec.filter().and(encoded), spec.order());
  }

  @Override
  public Query<T> idPrefix(String prefix) {
    return with(Names.requireWellFormed("id_prefix", prefix), spec.filter(), spec.order());
  }

  @Override
  public Query<T> orderBy(String path) {
    List<String> order = Stream.concat(
            spec.order().stream(), Stream.of(Names.requireWellFormed("path", path)))
        .toList();
    return with(spec.idPrefix(), spec.filter(), order);
  }

  @Override
  public Query<T> orderByDescending(String path) {
    return orderBy("-" + path);
  }

  @Override
  public Query<T> limit(int max) {
    if (max < 1) {
      throw new MisoException.InvalidRequest("limit", "limit: must be at least 1, not " + max);
    }
    return new BoundQuery<>(way, type, spec.page(max, spec.cursor()));
  }

  @Override
  public Query<T> after(String cursor) {
    return new BoundQuery<>(way, type, spec.page(spec.limit(), cursor));
  }

  @Override
  public Iterator<Match<T>> iterator() {
    return new PageIterator<QuerySpec, QuerySpec.Row, Match<T>>(
        way,
        spec,
        page -> fetch(page)
            .thenApply(
                result -> new PageIterator.Fetched<>(result.rows(), following(page, result))),
        this::match);
  }

  @Override
  public List<Match<T>> list() {
    return new Pages(spec).await().toPage().matches();
  }

  @Override
  public CompletionStage<List<Match<T>>> listAsync() {
    return new Pages(spec).all().thenApply(pages -> pages.toPage().matches());
  }

  @Override
  public QueryPage<T> page() {
    return new Pages(firstPage()).await().toPage();
  }

  @Override
  public CompletionStage<QueryPage<T>> pageAsync() {
    return new Pages(firstPage()).all().thenApply(Pages::toPage);
  }

  @Override
  public long count() {
    return new Pages(counting()).await().count;
  }

  @Override
  public CompletionStage<Long> countAsync() {
    return new Pages(counting()).all().thenApply(pages -> pages.count);
  }

  @Override
  public Watch watch(Watcher<? super MatchChange<T>> watcher) {
    if (!spec.cursor().isEmpty()) {
      throw new MisoException.InvalidRequest("query", "query: a live query cannot have a cursor");
    }
    return way.watch(new Binding.Scope.Matching(spec), new ToldMatches<>(watcher, type));
  }

  @Override
  public boolean createIndex(String... fields) {
    return way.blocking()
        .write(index(IndexAction.CREATE, fields))
        .contains(new IndexInfo(List.of(fields), true));
  }

  @Override
  public void dropIndex(String... fields) {
    way.blocking().write(index(IndexAction.DROP, fields));
  }

  @Override
  public List<IndexInfo> indexes() {
    return way.blocking().read(index(IndexAction.LIST));
  }

  private CompletionStage<List<IndexInfo>> index(IndexAction action, String... fields) {
    List<String> checked =
        Stream.of(fields).map(field -> Names.requireWellFormed("fields", field)).toList();
    return way.order.next(() -> way.binding.indexes(action, spec.name(), checked));
  }

  private Query<T> with(String idPrefix, Filter filter, List<String> order) {
    return new BoundQuery<>(
        way,
        type,
        new QuerySpec(spec.name(), idPrefix, filter, order, spec.limit(), false, spec.cursor()));
  }

  private QuerySpec firstPage() {
    return spec.page(spec.limit() == 0 ? DEFAULT_PAGE : spec.limit(), spec.cursor());
  }

  private QuerySpec counting() {
    return new QuerySpec(spec.name(), spec.idPrefix(), spec.filter(), List.of(), 0, true, "");
  }

  private CompletionStage<QuerySpec.Result> fetch(QuerySpec page) {
    return way.order.next(() -> way.binding.query(page));
  }

  /** Returns null after the last page, or once the limit is reached. */
  private static @Nullable QuerySpec following(QuerySpec page, QuerySpec.Result result) {
    int left = page.limit() - result.rows().size();
    return result.next().isEmpty() || (page.limit() > 0 && left <= 0)
        ? null
        : page.page(Math.max(0, left), result.next());
  }

  private Match<T> match(QuerySpec.Row row) {
    return new Match<>(row.objectId(), decode(type, row.objectId(), row.value()));
  }

  /** Names the object in a failure, because the caller does not know it. */
  static <T> T decode(ElementType<T> type, String objectId, Element value) {
    try {
      return type.decode(value);
    } catch (MisoException.WrongType e) {
      throw new MisoException.WrongType(
          "cannot read the document of object '" + objectId + "': " + e.getMessage());
    }
  }

  /** Collects the pages of one run. Each has its own timeout. */
  private final class Pages {
    private final List<QuerySpec.Row> rows = new ArrayList<>();
    private @Nullable QuerySpec next;
    private String cursor = "";
    private List<String> index = List.of();
    private long count;
    private long examined;

    private Pages(QuerySpec first) {
      this.next = first;
    }

    private Pages await() {
      for (QuerySpec page = next; page != null; page = next) {
        add(page, way.blocking().read(fetch(page)));
      }
      return this;
    }

    private CompletionStage<Pages> all() {
      QuerySpec page = next;
      return page == null
          ? CompletableFuture.completedFuture(this)
          : fetch(page).thenCompose(result -> add(page, result).all());
    }

    private Pages add(QuerySpec page, QuerySpec.Result result) {
      rows.addAll(result.rows());
      next = following(page, result);
      cursor = result.next();
      index = result.index();
      count += result.count();
      examined += result.examined();
      return this;
    }

    private QueryPage<T> toPage() {
      return new QueryPage<>(
          rows.stream().map(BoundQuery.this::match).toList(),
          Optional.of(cursor).filter(text -> !text.isEmpty()),
          index,
          examined);
    }
  }
}
