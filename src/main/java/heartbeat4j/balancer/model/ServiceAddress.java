package heartbeat4j.balancer.model;

import static heartbeat4j.protocol.model.Invariants.check;

import java.util.List;
import java.util.Locale;

/** The address that clients connect to, which identifies a virtual service. */
public sealed interface ServiceAddress {
  /** The arguments of a check or notify command for one real server of this service. */
  default List<String> commandArguments(Endpoint server) {
    String address = Endpoint.formatAddress(server.address());
    String port = "" + server.port();
    return switch (this) {
      case Address a ->
          List.of(
              Endpoint.formatAddress(a.endpoint().address()),
              "" + a.endpoint().port(),
              address,
              port);
      case Mark m -> List.of("" + m.number(), "0", address, port);
    };
  }

  boolean v6();

  /** False for a firewall mark, which can cover any protocol. */
  default boolean isUdp() {
    return this instanceof Address address && address.protocol() == Protocol.UDP;
  }

  /** An address and a port. */
  record Address(Protocol protocol, Endpoint endpoint) implements ServiceAddress {
    public Address {
      check(endpoint.port() > 0, "%s without a port", endpoint);
    }

    @Override
    public boolean v6() {
      return endpoint.isIpv6();
    }

    @Override
    public String toString() {
      return endpoint + " " + protocol.word();
    }
  }

  /** All packets that a firewall rule has marked with this number. */
  record Mark(long number, boolean v6) implements ServiceAddress {
    public static final long NUMBER_MAX = 0xffff_ffffL;

    public Mark {
      check(number > 0 && number <= NUMBER_MAX, "mark %d", number);
    }

    @Override
    public String toString() {
      return "mark " + number + (v6 ? " (IPv6)" : "");
    }
  }

  /** The transport protocol. */
  enum Protocol {
    TCP,
    UDP;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
