package heartbeat4j.protocol.resources.address;

import java.util.Optional;

/** What an ARP or NDP probe found out about one address. */
public sealed interface ProbeResult {
  /** No reply. */
  record Free() implements ProbeResult {}

  /**
   * Another host uses the address or is about to.
   *
   * @param on the local interface
   * @param source the peer's heartbeat source address that resolves to the same MAC address
   */
  record Conflict(Evidence evidence, String mac, String on, Optional<String> source)
      implements ProbeResult {}

  /** Only a switch or router replied, which proves neither that it is used nor that it is free. */
  record Proxied(String mac, String on) implements ProbeResult {}

  /** No probe could be sent, for example without a carrier. */
  record Failed(String reason) implements ProbeResult {}

  /** This host has no interface for the address. */
  record NoInterface(String reason) implements ProbeResult {}

  /** How a conflicting host showed itself. */
  enum Evidence {
    /** It replied from its own MAC address. */
    REPLY,
    /** It probes for the address too. */
    PROBE,
    /** It answers ping; the MAC address came from a proxy and may not be its own. */
    PING
  }

  /** The probe was sent and no host showed itself. */
  default boolean hasFoundNoHost() {
    return this instanceof Free || this instanceof Proxied;
  }
}
