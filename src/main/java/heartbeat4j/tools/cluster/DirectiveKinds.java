package heartbeat4j.tools.cluster;

import heartbeat4j.config.model.Directive;
import java.util.List;

/**
 * The kinds of links and fence devices that the commands treat differently when they adapt ha.cf to
 * a peer or change the members. {@code DirectiveKindsTest} fails for a directive without a kind.
 */
final class DirectiveKinds {
  /** Links with one line for each peer, which names the interface and then the peer's address. */
  static final List<Directive> UNICAST_LINKS = List.of(Directive.UCAST, Directive.UCAST6);

  /** Links that name an interface, and reach every host in its subnet. */
  static final List<Directive> SUBNET_LINKS =
      List.of(Directive.BCAST, Directive.UDP, Directive.MCAST, Directive.MCAST6);

  /** Links that cannot be translated for another node. */
  static final List<Directive> CABLE_LINKS = List.of(Directive.SERIAL);

  /** Fence devices whose line begins with a node's name, and is removed with that node. */
  static final List<Directive> FENCE_DEVICES_WITH_NODE =
      List.of(Directive.FENCE_AGENT, Directive.STONITH_HOST);

  /** Fence devices whose line does not show which nodes it concerns. */
  static final List<Directive> FENCE_DEVICES_WITHOUT_NODE =
      List.of(Directive.STONITH, Directive.FENCE_COMMAND);

  /** Fence devices that run a script, which may be specific to a node. */
  static final List<Directive> FENCE_SCRIPTS =
      List.of(Directive.FENCE_COMMAND, Directive.FENCE_AGENT);

  /** Fence devices that use a plugin of cluster-glue. */
  static final List<Directive> STONITH_PLUGINS = List.of(Directive.STONITH, Directive.STONITH_HOST);

  private DirectiveKinds() {}
}
