package io.miso.node.simulation.fleet;

import com.google.protobuf.Descriptors;
import io.miso.node.storage.MemoryDisk;
import java.lang.ref.Reference;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.openjdk.jol.vm.VM;
import org.slf4j.Logger;

/**
 * Adds up the sizes of all objects that are reachable from a node, as this JVM lays them out. The walk stops at the simulation, which includes the disk, the
 * network and pending timers, and at what a JVM has once: classes, enums, loggers and protobuf descriptors.
 */
final class RetainedSize {
  static {
    // JOL then needs no agent and no other process, and can read the fields of lambdas.
    System.setProperty("jol.skipDynamicAttach", "true");
    System.setProperty("jol.skipHotspotSAAttach", "true");
    System.setProperty("jol.magicFieldOffset", "true");
  }

  private static final List<Class<?>> OUTSIDE = List.of(
      MemoryDisk.class,
      Class.class,
      ClassLoader.class,
      Thread.class,
      Enum.class,
      Reference.class,
      Logger.class,
      Descriptors.GenericDescriptor.class);

  private record Shape(boolean isOutside, long size, List<Long> referenceOffsets) {}

  private final Map<Class<?>, Shape> shapes = new HashMap<>();

  long of(Object root) {
    return byClass(root).values().stream().mapToLong(Long::longValue).sum();
  }

  Map<Class<?>, Long> byClass(Object root) {
    Map<Class<?>, Long> bytes = new HashMap<>();
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Object> open = new ArrayDeque<>(List.of(root));
    Consumer<@Nullable Object> visit = found -> {
      if (found != null && seen.add(found)) {
        open.push(found);
      }
    };
    seen.add(root);
    while (!open.isEmpty()) {
      Object next = open.pop();
      Class<?> type = next.getClass();
      Shape shape = shapes.computeIfAbsent(type, same -> shapeOf(next));
      if (shape.isOutside()) {
        continue;
      }
      bytes.merge(type, type.isArray() ? VM.current().sizeOf(next) : shape.size(), Long::sum);
      if (next instanceof Object[] elements) {
        Arrays.stream(elements).forEach(visit);
      }
      for (long offset : shape.referenceOffsets()) {
        visit.accept(VM.current().getObject(next, offset));
      }
    }
    return bytes;
  }

  private static Shape shapeOf(Object object) {
    Class<?> type = object.getClass();
    if (type.getPackageName().equals(RetainedSize.class.getPackageName())
        || OUTSIDE.stream().anyMatch(outside -> outside.isInstance(object))) {
      return new Shape(true, 0, List.of());
    }
    List<Long> offsets = Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
        .flatMap(each -> Arrays.stream(each.getDeclaredFields()))
        .filter(field ->
            !Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive())
        .map(VM.current()::fieldOffset)
        .toList();
    return new Shape(false, VM.current().sizeOf(object), offsets);
  }
}
