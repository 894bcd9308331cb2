package heartbeat4j.tools.migrate;

import heartbeat4j.tools.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.tools.migrate.keepalived.TimeFormat;
import heartbeat4j.tools.migrate.syntax.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the steps that remain for the operator after an import, in order. */
final class OperatorTasks {
  private OperatorTasks() {}

  static List<String> of(
      List<KeepalivedConfig> hosts,
      List<String> nodes,
      List<ImportedGroup> groups,
      LinkDirectiveWriter links,
      TimingDirectives timings) {
    List<String> toDo = new ArrayList<>();
    String first = nodes.getFirst();
    for (String node : nodes) {
      if (node.startsWith(KeepalivedImport.UNNAMED)) {
        toDo.add(
            """
            replace %s in ha.cf and haresources with the peer's host name (uname \
            -n), or import again with --peer NAME\
            """
                .formatted(node));
      }
    }
    for (String device : links.devicesWithUnknownAddress()) {
      toDo.add(
          """
          ha.cf: enter the address of %s on %s in the #ucast line and uncomment it; \
          otherwise the peer cannot reach %s\
          """
              .formatted(first, device, first));
    }
    if (hosts.size() == 1) {
      toDo.add(
          """
          only the file of %s was read, so the preferred nodes are inferred: %s. \
          Correct haresources if necessary, or import the files of all hosts \
          together\
          """
              .formatted(first, describePreferredNodes(groups)));
    }
    if (links.devices().size() == 1) {
      toDo.add(
          """
          ha.cf: %s is the only heartbeat link, so its failure looks like a node \
          failure; add a second link (ucast, bcast or mcast on another interface)\
          """
              .formatted(links.devices().getFirst()));
    }
    if (!timings.hasRoomForLease()) {
      toDo.add(
          """
          ha.cf: deadtime %s matches keepalived but is too short for an address \
          lease; keepalive 250ms and deadtime 2600ms allow one\
          """
              .formatted(TimeFormat.forHeartbeat3(timings.deadMillis())));
    }
    toDo.addAll(behaviourToReview(hosts, nodes, groups));
    return toDo;
  }

  private static List<String> behaviourToReview(
      List<KeepalivedConfig> hosts, List<String> nodes, List<ImportedGroup> groups) {
    List<String> toDo = new ArrayList<>();
    toDo.add(
        "ha.cf: a node that starts alone waits longer for its peers than keepalived did;"
            + " \"ha check\" shows that time, initdead, which you can lower"
            + " to deadtime");
    if (nodes.size() > 2) {
      toDo.add(
          "ha.cf: groups run only while more than half of the nodes are in"
              + " contact; set \"quorum off\" if the last node must continue"
              + " alone, as in keepalived");
    }
    if (groups.stream().anyMatch(group -> !group.routes().isEmpty())) {
      toDo.add(
          "haresources: a group does not start if the kernel rejects one of"
              + " its IProute resources, whereas keepalived only logged"
              + " \"Netlink: error\"; remove any that does not work today");
    }
    if (hosts.stream().anyMatch(OperatorTasks::hasNotifyCommands)) {
      toDo.add(
          ("ha.cf: keepalived ran notify commands concurrently and without a time limit;"
                  + " they now have %s, the maximum, and a group's next command"
                  + " waits for the previous one. Lower the timeout of any that"
                  + " can hang")
              .formatted(NotifyDirectiveWriter.TIMEOUT));
    }
    if (hosts.stream().anyMatch(OperatorTasks::runsCommands)) {
      toDo.add(
          "if one of your scripts stops or queries keepalived, make it use"
              + " the service heartbeat instead");
      if (hosts.size() < nodes.size()) {
        toDo.add(
            ("ha.cf: nodes whose file was not read run the commands of %s;"
                    + " if theirs differ, import all files together")
                .formatted(nodes.getFirst()));
      }
    }
    return toDo;
  }

  private static boolean hasNotifyCommands(KeepalivedConfig host) {
    return Stream.concat(host.instances.stream(), host.syncGroups.stream())
        .anyMatch(instance -> !instance.notifications.isEmpty());
  }

  private static boolean runsCommands(KeepalivedConfig host) {
    return host.statements.stream().anyMatch(OperatorTasks::hasCommand);
  }

  private static boolean hasCommand(Statement statement) {
    return statement.textWithoutBlock().matches("(?s)(script|notify\\w*|quorum_(up|down)) .*")
        || statement.children().stream().anyMatch(OperatorTasks::hasCommand);
  }

  /** The steps that put the load balancer into haresources. */
  static List<String> startBalancer(List<ImportedGroup> groups, String node) {
    if (groups.size() == 1) {
      return List.of(
          "start the load balancer: add director::ldirectord.cf after the"
              + " virtual IP in haresources");
    }
    if (!groups.isEmpty()) {
      return List.of(
          "start the load balancer: add director::ldirectord.cf to each"
              + " line of haresources that has the address of a virtual service;"
              + " such lines move together if they prefer the same node");
    }
    return List.of(
        """
        there is no virtual IP to fail over, so each host runs the load balancer as a \
        cluster of one node. Create its files, here for %1$s:
          cd /etc/ha.d
          printf '%%s\\n' 'node %1$s' 'ucast lo 127.0.0.1' 'deadtime 5' 'initdead 10' \
        'auto_failback on' 'logfacility daemon' > ha.cf
          echo '%1$s director::ldirectord.cf' > haresources
          (umask 077; printf 'auth 1\\n1 sha256 %%s\\n' "$(head -c 32 /dev/urandom | \
        base64)" > authkeys)\
        """
            .formatted(node));
  }

  /** The last steps, which replace keepalived. */
  static List<String> switchOver(List<ImportedGroup> groups) {
    String stop = "(systemctl disable --now keepalived)";
    String start = "(systemctl enable --now heartbeat)";
    // Only a virtual IP shows heartbeat that keepalived still runs a group on another host.
    String procedure =
        groups.stream().allMatch(ImportedGroup::hasVirtualIp)
            ? ("on one node at a time, ending with the active one, stop"
                    + " keepalived %s and start heartbeat %s")
                .formatted(stop, start)
            : ("stop keepalived on all nodes %s, and only then start"
                    + " heartbeat on all %s; otherwise an instance without a"
                    + " virtual IP would have two masters")
                .formatted(stop, start);
    return List.of(
        "copy the files to /etc/ha.d on each node, and run \"ha check\" there", procedure);
  }

  private static String describePreferredNodes(List<ImportedGroup> groups) {
    return groups.stream()
        .map(group -> group.keepalivedName() + " prefers " + group.ranking().nodes().getFirst())
        .collect(Collectors.joining(", "));
  }
}
