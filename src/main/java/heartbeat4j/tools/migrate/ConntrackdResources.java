package heartbeat4j.tools.migrate;

import heartbeat4j.tools.migrate.keepalived.NotifyCommand;
import heartbeat4j.tools.migrate.keepalived.VrrpInstance;
import heartbeat4j.tools.migrate.syntax.IncludeResolver;
import heartbeat4j.tools.migrate.syntax.Remarks;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Gives a firewall's group a resource that commits conntrackd's connections before the addresses
 * are announced. The notify command stays as it is, because it may also need those addresses.
 */
final class ConntrackdResources {
  /** A line that names the program or its sample script, other than in a comment. */
  private static final Pattern USE =
      Pattern.compile("(?m)^(?![ \\t]*+#).*(conntrackd|primary-backup\\.sh)");

  private static final Pattern PATH = Pattern.compile("/[^\\s'\";]+");

  private final IncludeResolver files;
  private final Remarks remarks;

  /** Numbers the resources, because groups that share one would move together. */
  private int count;

  ConntrackdResources(IncludeResolver files, Remarks remarks) {
    this.files = files;
    this.remarks = remarks;
  }

  /** The resource for a group of these instances and sync groups, if it needs one. */
  Optional<String> resourceFor(Stream<VrrpInstance> instances) {
    Optional<NotifyCommand> command =
        instances
            .flatMap(instance -> instance.notifications.stream())
            .filter(it -> it.isGeneric() || it.keyword().equals("notify_master"))
            .filter(it -> usesConntrackd(it.command()))
            .findFirst();
    if (command.isEmpty()) {
      return Optional.empty();
    }
    String resource = "Conntrackd::" + ++count;
    remarks.note(
        command.get().place(),
        "%s uses conntrackd: the resource %s also commits its connections, before the virtual"
            + " IPs are announced",
        command.get().keyword(),
        resource);
    return Optional.of(resource);
  }

  private boolean usesConntrackd(String command) {
    Stream<String> scripts =
        PATH.matcher(command)
            .results()
            .map(MatchResult::group)
            .flatMap(path -> files.readScript(path).stream());
    return Stream.concat(Stream.of(command), scripts).anyMatch(text -> USE.matcher(text).find());
  }
}
