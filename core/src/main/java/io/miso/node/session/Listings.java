package io.miso.node.session;

import io.miso.grpc.session.v1.ListObject;
import io.miso.grpc.session.v1.ListedCrdt;
import io.miso.grpc.session.v1.ObjectIds;
import io.miso.grpc.session.v1.ObjectList;
import io.miso.grpc.session.v1.Page;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.TypeViews;
import io.miso.node.session.frame.FrameRoom;
import io.miso.node.session.frame.SessionFault.FieldFault;
import io.miso.node.session.frame.StepCodec;
import io.miso.node.session.frame.StepCodec.KeyCodec;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Lists names and object ids for one session. The methods throw a {@link FieldFault} for an invalid request.
 */
record Listings(NodeOperations node, KeyCodec keys, FrameRoom room) {

  private static final int MAX_PAGE_SIZE = 1_000;

  CompletionStage<ObjectList> names(ListObject request) {
    ObjectKey object = keys.object(request.getObjectId());
    if (!request.hasPage()) {
      return node.list(object).thenApply(crdts -> list(crdts, ""));
    }
    Page page = checked(request.getPage());
    return node.names(object, page.getPrefix(), page.getCursor(), page.getLimit())
        .thenApply(found -> list(found.crdts(), found.next().orElse("")));
  }

  CompletionStage<ObjectIds> objects(Page request) {
    Page page = checked(request);
    String function = keys.object("").function();
    return node.objectIds(function, page.getPrefix(), page.getCursor(), page.getLimit())
        .thenApply(found -> ObjectIds.newBuilder()
            .addAllObjectIds(found.objectIds())
            .setNext(found.next().orElse(""))
            .build());
  }

  private Page checked(Page page) {
    if (page.getLimit() < 1 || page.getLimit() > MAX_PAGE_SIZE) {
      throw new FieldFault(
          "page.limit",
          "must be from 1 to " + MAX_PAGE_SIZE + ", not "
              + Integer.toUnsignedString(page.getLimit()));
    }
    if (!page.getPrefix().isEmpty()) {
      keys.checked("prefix", page.getPrefix());
    }
    return page;
  }

  private ObjectList list(List<CrdtKey> crdts, String next) {
    ObjectList.Builder list = ObjectList.newBuilder().setNext(next);
    crdts.stream()
        .filter(key -> room.mayList(key.type()))
        .forEach(key -> list.addCrdts(ListedCrdt.newBuilder()
            .setName(key.name())
            .setType(StepCodec.type(TypeViews.listed(key.type(), room.knowsCollections())))));
    return list.build();
  }
}
