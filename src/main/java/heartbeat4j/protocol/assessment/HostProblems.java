package heartbeat4j.protocol.assessment;

import static heartbeat4j.protocol.model.status.StatusProblem.Severity.CRITICAL;
import static heartbeat4j.protocol.model.status.StatusProblem.Severity.WARNING;

import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.NotifyStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.Helper;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.status.StatusProblem.Severity;
import heartbeat4j.protocol.model.status.VipStatus;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The problems that the daemon detects outside the core: devices, files, addresses and programs.
 */
public final class HostProblems {
  private static final Set<VipStatus> UNUSABLE_ADDRESS =
      EnumSet.of(VipStatus.CONFLICT, VipStatus.MISSING, VipStatus.NOT_KEPT);

  private final String self;
  private final List<StatusProblem> problems = new ArrayList<>();

  private HostProblems(String self) {
    this.self = self;
  }

  public static List<StatusProblem> of(
      String self,
      List<Helper> helpers,
      Optional<StatusDocument.Balancer> balancer,
      List<StatusDocument.Address> addresses,
      List<NotifyStatus> notified) {
    HostProblems found = new HostProblems(self);
    helpers.forEach(found::addHelperProblem);
    balancer.ifPresent(found::addBalancerProblems);
    addresses.stream()
        .filter(StatusDocument.Address::needsAttention)
        .forEach(found::addAddressProblem);
    notified.stream().filter(NotifyStatus::failed).forEach(found::addNotifyProblem);
    return found.problems;
  }

  private void addHelperProblem(Helper helper) {
    String text = helper.name() + " is " + helper.state() + ": " + helper.reason();
    Severity severity = helper.state().is(HelperStatus.UNSAFE) ? CRITICAL : WARNING;
    helper.code().ifPresent(code -> add(code, severity, self, text));
  }

  private void addBalancerProblems(StatusDocument.Balancer balancer) {
    for (String service : balancer.withoutServer()) {
      String text = "service " + service + " has no server";
      add(Code.SERVICE_WITHOUT_SERVER, CRITICAL, service, text);
    }
    for (String problem : balancer.problems()) {
      add(Code.LOAD_BALANCER_FAILED, WARNING, self, "load balancer: " + problem);
    }
  }

  private void addAddressProblem(StatusDocument.Address address) {
    boolean unusable = address.state().isAnyOf(UNUSABLE_ADDRESS);
    String text = "address " + address.address() + ": " + address.reason();
    add(Code.ADDRESS_FAILED, unusable ? CRITICAL : WARNING, address.address(), text);
  }

  private void addNotifyProblem(NotifyStatus status) {
    String text =
        "notify command %s failed for %s (%s): %s"
            .formatted(status.command(), status.group(), status.role(), status.outcome());
    add(Code.NOTIFY_FAILED, WARNING, status.group(), text);
  }

  private void add(Code code, Severity severity, String subject, String text) {
    problems.add(new StatusProblem(code, severity, subject, text));
  }
}
