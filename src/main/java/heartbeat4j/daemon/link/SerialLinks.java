package heartbeat4j.daemon.link;

import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.link.LinkCounts;
import heartbeat4j.linux.link.SerialLink;
import heartbeat4j.linux.link.SerialQueue;
import heartbeat4j.linux.threads.Threads;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;

/** The serial links of ha.cf. Used on the event loop's thread, which never waits for a device. */
public final class SerialLinks implements AutoCloseable {
  private final DaemonContext context;
  private final SerialEndpoint.DropListener drops;
  private final Map<MediumConfig.Serial, SerialLink> links = new LinkedHashMap<>();

  /** Opens and closes in order, because a device is locked until its former link is closed. */
  private final ExecutorService executor = Threads.serial("serial links");

  public SerialLinks(DaemonContext context, SerialEndpoint.DropListener drops) {
    this.context = context;
    this.drops = drops;
  }

  /** Applies the configuration, at startup and after a reload; unchanged links stay open. */
  public void applyConfiguration() {
    List<MediumConfig> media = context.configuration().media();
    for (MediumConfig.Serial former : List.copyOf(links.keySet())) {
      if (!media.contains(former)) {
        SerialLink link = links.remove(former);
        executor.execute(link::close);
      }
    }
    for (MediumConfig medium : media) {
      if (medium instanceof MediumConfig.Serial serial && !links.containsKey(serial)) {
        SerialLink link =
            new SerialLink(
                serial.device(),
                serial.baud(),
                new SerialEndpoint(context, serial, drops),
                () -> context.now().nanos());
        links.put(serial, link);
        executor.execute(link::start);
      }
    }
  }

  public void send(SerialQueue.Kind kind, byte[] body) {
    for (SerialLink link : links.values()) {
      link.send(kind, body);
    }
  }

  /** The packet counters by line of ha.cf. */
  public Map<String, LinkCounts> packetCountsByLink() {
    Map<String, LinkCounts> all = new LinkedHashMap<>();
    links.forEach((medium, link) -> all.put("serial " + medium.device(), link.packetCounts()));
    return all;
  }

  @Override
  public void close() {
    executor.close();
    links.values().forEach(SerialLink::close);
  }
}
