package io.miso.app.status;

import io.miso.app.connection.NodeConnection;
import io.miso.app.terminal.Printable;
import io.miso.app.terminal.UserFailure;
import io.miso.grpc.node.v1.ActorStatus;
import io.miso.grpc.node.v1.StatusRequest;
import io.miso.grpc.node.v1.StatusResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The tree of a node's actors, as text or JSON. */
public record ActorLines(ActorStatus root) {

  /** Asks a node for its actors. */
  public static ActorLines of(NodeConnection node) {
    StatusResponse status =
        node.ask(stub -> stub.status(StatusRequest.newBuilder().setActors(true).build()));
    if (!status.hasActors()) {
      throw new UserFailure("the node cannot list its actors; upgrade it to release 0.6 or later");
    }
    return new ActorLines(status.getActors());
  }

  /** Returns the tree without the actors that serve peers and storage. */
  public ActorLines model() {
    List<ActorStatus> shown = root.getChildrenList().stream()
        .filter(child ->
            child.getName().startsWith("objects") || child.getName().startsWith("functions"))
        .toList();
    return new ActorLines(root.toBuilder().clearChildren().addAllChildren(shown).build());
  }

  /** Returns one line per actor, with the children indented. */
  public List<String> lines(String indent) {
    String behavior = root.getBehavior().isEmpty() ? "(busy or stopped)" : root.getBehavior();
    List<String> lines = new ArrayList<>();
    lines.add((indent + root.getName() + "  " + behavior + "  " + Printable.of(root.getSubject()))
        .stripTrailing());
    children().forEach(child -> lines.addAll(child.lines(indent + "  ")));
    if (root.getOmittedChildren() > 0) {
      lines.add(indent + "  and " + root.getOmittedChildren() + " more");
    }
    return lines;
  }

  Map<String, Object> json() {
    Map<String, Object> actor = new LinkedHashMap<>();
    actor.put("name", root.getName());
    actor.put("behavior", root.getBehavior());
    actor.put("subject", root.getSubject());
    actor.put("children", children().map(ActorLines::json).toList());
    actor.put("omittedChildren", root.getOmittedChildren());
    return actor;
  }

  private Stream<ActorLines> children() {
    return root.getChildrenList().stream()
        .sorted(Comparator.comparing(ActorStatus::getSubject))
        .map(ActorLines::new);
  }
}
