package heartbeat4j.protocol.resources.address;

import heartbeat4j.protocol.model.resource.Resource;

/**
 * A resource that is a virtual IP.
 *
 * @param id the same for every spelling of one address, prefix and interface
 * @param address the canonical text of the IP address
 */
public record Vip(String id, Resource resource, String address) {
  public static Vip of(Resource resource, String address) {
    return new Vip(resource.key().what() + "/" + resource.key().place(), resource, address);
  }

  boolean isIpv6() {
    return address.contains(":");
  }

  @Override
  public String toString() {
    return address;
  }
}
