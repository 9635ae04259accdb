package io.miso.node.mdns;

import java.io.IOException;
import javax.jmdns.impl.DNSOutgoing;
import javax.jmdns.impl.DNSQuestion;
import javax.jmdns.impl.DNSRecord;
import javax.jmdns.impl.JmDNSImpl;
import javax.jmdns.impl.ServiceInfoImpl;
import javax.jmdns.impl.constants.DNSConstants;
import javax.jmdns.impl.constants.DNSRecordClass;
import javax.jmdns.impl.constants.DNSRecordType;

/**
 * The packets that a node sends immediately, to avoid JmDNS's startup delay. JmDNS sends its first
 * query after 225 ms, and announces and responds only after four to five seconds of probing for
 * name conflicts. MISO's names contain the random node id and so are known to be unique, in which
 * case RFC 6762, section 8.1, allows announcing without probing.
 */
final class Greeting {
  private static final int GOODBYE = 0;

  private final JmDNSImpl jmdns;
  private final ServiceInfoImpl own;

  Greeting(JmDNSImpl jmdns, ServiceInfoImpl own) {
    this.jmdns = jmdns;
    this.own = own;
  }

  /**
   * Queries for nodes. Known answers are omitted, because this node may have missed parts of them.
   */
  void ask() throws IOException {
    DNSOutgoing query = new DNSOutgoing(DNSConstants.FLAGS_QR_QUERY);
    query.addQuestion(DNSQuestion.newQuestion(
        own.getType(), DNSRecordType.TYPE_PTR, DNSRecordClass.CLASS_IN, DNSRecordClass.NOT_UNIQUE));
    jmdns.send(query);
  }

  /** Announces all records that peers need to dial this node. */
  void announce() throws IOException {
    sendRecords(DNSConstants.DNS_TTL);
  }

  /** Withdraws the announced records. */
  void leave() throws IOException {
    sendRecords(GOODBYE);
  }

  private void sendRecords(int ttl) throws IOException {
    DNSOutgoing response = new DNSOutgoing(DNSConstants.FLAGS_QR_RESPONSE | DNSConstants.FLAGS_AA);
    for (DNSRecord record :
        own.answers(DNSRecordClass.CLASS_ANY, DNSRecordClass.UNIQUE, ttl, jmdns.getLocalHost())) {
      response.addAnswer(null, record);
    }
    for (DNSRecord record :
        jmdns.getLocalHost().answers(DNSRecordClass.CLASS_ANY, DNSRecordClass.UNIQUE, ttl)) {
      response.addAnswer(null, record);
    }
    jmdns.send(response);
  }
}
