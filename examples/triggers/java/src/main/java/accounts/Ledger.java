package accounts;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.cloudevents.CloudEvent;
import io.miso.sdk.StatefulObject;
import java.io.IOException;

public record Ledger(StatefulObject days) {
  private static final ObjectMapper JSON = new ObjectMapper();

  public void book(CloudEvent sale) throws IOException {
    String cents = JSON.readTree(sale.getData().toBytes()).at("/value/cents").asText();
    String day = sale.getTime().toLocalDate().toString();
    days.getSortedSet(day).put(sale.getId(), Long.parseLong(cents));
  }
}
