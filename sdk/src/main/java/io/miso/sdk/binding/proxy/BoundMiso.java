package io.miso.sdk.binding.proxy;

import io.miso.sdk.Documents;
import io.miso.sdk.ElementType;
import io.miso.sdk.Miso;
import io.miso.sdk.Names;
import io.miso.sdk.Paged;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.proxy.Place.Way;
import io.miso.sdk.binding.watch.Watches;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.function.UnaryOperator;

/** A {@link Miso} over any binding. */
public class BoundMiso implements Miso {

  private final Binding binding;
  private final Watches watches = new Watches();
  private final Way way;
  private final String defaultObjectId;

  public BoundMiso(Binding binding) {
    this.binding = binding;
    this.way = new Way(binding, watches);
    this.defaultObjectId = sha256Hex(binding.function());
  }

  /** Returns a {@link Miso} whose binding is derived from this one's. */
  public Miso over(UnaryOperator<Binding> making) {
    return new BoundMiso(making.apply(binding));
  }

  @Override
  public String function() {
    return binding.function();
  }

  @Override
  public StatefulObject statefulObject() {
    return new BoundObject(way, defaultObjectId);
  }

  @Override
  public StatefulObject statefulObject(String id) {
    return new BoundObject(way, Names.require(CrdtRef.OBJECT_ID, id));
  }

  @Override
  public Paged<String> scanObjects(String prefix) {
    Names.requireWellFormed("prefix", prefix);
    return PageIterator.listing(way, cursor -> binding.objects(prefix, cursor));
  }

  @Override
  public <T> Documents<T> documents(String name, ElementType<T> type) {
    return new BoundQuery<>(way, name, type);
  }

  @Override
  public boolean awaitData(Duration timeout) {
    return DataWait.await(binding, timeout);
  }

  @Override
  public void close() {
    watches.close();
    way.order.flush();
    binding.close();
  }

  private static String sha256Hex(String text) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-256", e);
    }
  }
}
