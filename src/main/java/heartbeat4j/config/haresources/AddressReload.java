package heartbeat4j.config.haresources;

import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.model.AddressFault;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Refuses a reload that would trade a working virtual IP for one that cannot start. */
public final class AddressReload {
  private AddressReload() {}

  /**
   * The reason to refuse the reload, if any. A fault that the running configuration already has is
   * not a reason.
   */
  public static Optional<Problem> refusal(
      Policy running, Policy next, List<AddressFault> faults, HostFacts host) {

    Set<ResourceKey> known = resourceKeys(running);
    List<AddressFault> added =
        faults.stream().filter(fault -> !known.contains(fault.resource().key())).toList();
    Optional<AddressFault> malformed = added.stream().filter(AddressFault::malformed).findFirst();
    if (malformed.isPresent()) {
      return malformed.map(AddressFault::asError);
    }
    return added.stream()
        .filter(fault -> wouldFailHere(fault.resource(), next, known))
        .findFirst()
        .flatMap(fault ->
            firstRemovedUsableAddress(running, next, host)
                .map(old -> replacementError(old, fault.warning())));
  }

  private static Set<ResourceKey> resourceKeys(Policy policy) {
    return policy.groups().stream()
        .flatMap(group -> group.resources().stream())
        .map(Resource::key)
        .collect(Collectors.toSet());
  }

  /**
   * Whether the address would fail to start on this node. False if a new script precedes it in its
   * group, because that script may create its interface or route.
   */
  private static boolean wouldFailHere(Resource address, Policy next, Set<ResourceKey> known) {
    for (Group group : ownableGroups(next)) {
      int position = group.resources().indexOf(address);
      if (position >= 0) {
        return group.resources().subList(0, position).stream()
            .allMatch(it -> known.contains(it.key()) || AddressArgument.of(it).isPresent());
      }
    }
    return false;
  }

  private static List<Group> ownableGroups(Policy policy) {
    return policy.groups().stream()
        .filter(group -> policy.allowedOwners(group).contains(policy.self()))
        .toList();
  }

  /** The first virtual IP that the reload removes although this host can start it. */
  private static Optional<Resource> firstRemovedUsableAddress(
      Policy running, Policy next, HostFacts host) {
    Set<ResourceKey> kept = resourceKeys(next);
    return ownableGroups(running).stream()
        .flatMap(group -> group.resources().stream())
        .filter(resource -> !kept.contains(resource.key()))
        .filter(resource -> isUsableAddress(resource, host))
        .findFirst();
  }

  private static boolean isUsableAddress(Resource resource, HostFacts host) {
    Optional<AddressArgument> argument = AddressArgument.of(resource);
    if (argument.isEmpty()) {
      return false;
    }
    AddressWarnings warnings = new AddressWarnings(host);
    warnings.check(
        new Problems(Problems.Mask.NONE).at(0), resource, argument.get(), /* mayRunHere= */ true);
    warnings.checkRoutes();
    return warnings.faults().isEmpty();
  }

  private static Problem replacementError(Resource old, Problem cause) {
    String text =
        "the working address %s would be replaced by one that cannot start: %s"
            .formatted(ConfigText.quoted(old.text()), cause.text());
    return new Problem(cause.file(), cause.line(), Severity.ERROR, text);
  }
}
