package heartbeat4j.protocol.membership;

import heartbeat4j.protocol.model.message.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * How a peer appears on the network, according to its accepted heartbeats.
 *
 * @param macs of its interfaces for virtual IPs; Heartbeat 3 advertises none
 * @param sources the IP addresses that its heartbeats came from
 */
public record PeerEndpoints(List<String> macs, List<String> sources) {
  static final PeerEndpoints NONE = new PeerEndpoints(List.of(), List.of());

  private static final String FIELD = "h4j_macs";

  /** Further MAC addresses are neither advertised nor stored. */
  private static final int MACS_MAX = 16;

  /** Beyond this the oldest source is forgotten. */
  private static final int SOURCES_MAX = 8;

  public PeerEndpoints {
    macs = List.copyOf(macs);
    sources = List.copyOf(sources);
  }

  /** The heartbeat fields that advertise these MAC addresses. */
  public static List<Message.Text> macAddressFields(Collection<String> macs) {
    String value = String.join(",", macs.stream().limit(MACS_MAX).toList());
    return macs.isEmpty() ? List.of() : List.of(new Message.Text(FIELD, value));
  }

  PeerEndpoints withMacsOf(Message heartbeat) {
    for (Message.Text text : heartbeat.extra()) {
      if (text.name().equals(FIELD) && !text.value().equals(String.join(",", macs))) {
        Stream<String> all = Arrays.stream(text.value().split(",", MACS_MAX + 1));
        return new PeerEndpoints(all.limit(MACS_MAX).filter(it -> !it.isBlank()).toList(), sources);
      }
    }
    return this;
  }

  PeerEndpoints withSource(String source) {
    if (sources.contains(source)) {
      return this;
    }
    List<String> all = new ArrayList<>(sources);
    all.add(source);
    return new PeerEndpoints(macs, all.subList(Math.max(0, all.size() - SOURCES_MAX), all.size()));
  }
}
