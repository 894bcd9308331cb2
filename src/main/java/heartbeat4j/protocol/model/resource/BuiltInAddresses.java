package heartbeat4j.protocol.model.resource;

import java.util.List;

/**
 * The virtual IPs that the daemon adds, queries and removes itself, because their scripts are
 * unmodified. Such addresses can be started in any order.
 *
 * @param scripts names of scripts for IPv4 addresses
 * @param scriptsV6 the same for IPv6 addresses
 */
public record BuiltInAddresses(List<String> scripts, List<String> scriptsV6) {
  /** All addresses are handled by their scripts. */
  public static final BuiltInAddresses NONE = new BuiltInAddresses(List.of(), List.of());

  public BuiltInAddresses {
    scripts = List.copyOf(scripts);
    scriptsV6 = List.copyOf(scriptsV6);
  }

  public boolean includes(Resource resource) {
    return AddressArgument.of(resource)
        .filter(it -> (it.v6() ? scriptsV6 : scripts).contains(resource.script()))
        .isPresent();
  }
}
