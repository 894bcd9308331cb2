package heartbeat4j.tools.cluster;

import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Explains how to continue when a command needs hosts that it cannot reach.
 *
 * @param failures why each of them could not be reached, by name
 */
record AbsentMembers(Coordinator coordinator, Map<String, NodeException> failures) {
  NodeException refusal() {
    List<String> report = new ArrayList<>();
    failures.values().forEach(it -> report.add(it.getMessage()));
    report.add(
        "nothing was changed, because the command needs " + String.join(", ", failures.keySet()));
    report.addAll(waysForward());
    return new NodeException(String.join("\n", report));
  }

  /**
   * Advises the operator what to do about each unreachable member. A host that is not a member yet,
   * as in {@code ha node add}, gets no advice, because its login error already names the remedy.
   */
  List<String> waysForward() {
    ClusterNode local = coordinator.local();
    Optional<DaemonView> daemon = local.control.status();
    List<String> members = daemon.map(DaemonView::members).orElseGet(local::members);
    Optional<Map<String, Long>> active = daemon.map(DaemonView::silentMillis);
    List<String> advice = new ArrayList<>();
    List<String> silent = new ArrayList<>();
    for (String name : members.stream().filter(failures::containsKey).toList()) {
      if (active.filter(it -> it.containsKey(name)).isPresent()) {
        advice.add(describeLiveMember(name));
      } else {
        silent.add(name);
      }
    }
    // The node that the command would remove is not among the failures, but may be down too.
    int down = active.map(it -> members.size() - 1 - it.size()).orElse(silent.size());
    if (!silent.isEmpty() && members.size() > 2 && 2 * down >= members.size()) {
      advice.add(
          ("no majority of the members is up; start %s, or see \"Run without a"
                  + " majority\" in the manual")
              .formatted(String.join(", ", silent)));
    } else {
      silent.forEach(it -> advice.add(describeSilentMember(it, down == 1)));
    }
    return advice;
  }

  static String describeLiveMember(String name) {
    return name
        + " still sends heartbeats; repair the login, or if the node has just"
        + " failed, wait until ha status shows it as dead";
  }

  private String describeSilentMember(String name, boolean isOnlyOne) {
    boolean removable = isOnlyOne && NodeRemoval.leavesEnoughMembers(coordinator.local(), name);
    return ("if %1$s will return, run the command again when it is up\n"
            + "if %1$s is gone for good, run ha node replace %1$s NEW;"
            + " the new host may have the same name%2$s")
        .formatted(
            name, removable ? "\nto continue without a successor, run ha node remove " + name : "");
  }
}
