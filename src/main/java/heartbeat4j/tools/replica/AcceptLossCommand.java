package heartbeat4j.tools.replica;

import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.status.WallTimeFormat;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.DatabaseStatus.Member;
import heartbeat4j.protocol.model.status.DatabaseStatus.Roles;
import heartbeat4j.protocol.model.status.DatabaseStatus.State;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.tools.common.ExitCode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;

/** {@code ha replica accept-loss}: lets a node become primary although it may lack commits. */
@Command(
    name = "accept-loss",
    description = {
      "Let this node become primary, and give up the commits that it lacks.",
      "Use it, as root, to keep a backup that you have restored on this node. Otherwise use it only"
          + " if the nodes with the newest commits are gone for good, or too many members have lost"
          + " the replication record. It shows what is given up, and asks. All other nodes then"
          + " need ha replica copy.",
      "With quorum off in ha.cf, it also works without a majority of the members. You then vouch"
          + " that the missing ones are off; see \"Run without a majority\" in the manual."
    },
    exitCodeList = {
      " 0:this node may become primary",
      " 1:refused, declined or failed, or heartbeat is not running",
      " 2:invalid arguments",
      "12:the daemon did not respond within 35 s"
    })
final class AcceptLossCommand extends RepairCommand {
  private static final Set<State> SERVING =
      EnumSet.of(State.RUNNING, State.UNPROTECTED, State.COMMITS_WAITING);

  @Override
  ExitCode run(RepairDialog dialog, String name) {
    return dialog.withStatus(status ->
        dialog.select(
            status,
            name,
            (database, self) ->
                acceptLoss(dialog, database, self, findMissingMajority(status, database))));
  }

  /** The members that are down, if the record has no majority without them; otherwise none. */
  private static List<String> findMissingMajority(StatusDocument status, DatabaseStatus database) {
    List<String> down =
        status.nodes().stream()
            .filter(StatusDocument.Node::isDeadMember)
            .map(StatusDocument.Node::name)
            .toList();
    long members = status.nodes().stream().filter(it -> !it.isPingNode()).count();
    boolean confirmed = database.record().filter(Roles::confirmed).isPresent();
    return confirmed && 2L * down.size() < members ? List.of() : down;
  }

  private static ExitCode acceptLoss(
      RepairDialog dialog, DatabaseStatus database, Member self, List<String> missing) {
    Optional<Member> running =
        database
            .record()
            .flatMap(it -> database.findMember(it.primary()))
            .filter(it -> !it.equals(self) && it.state().isAnyOf(SERVING));
    if (running.isPresent() && !self.state().is(State.RESTORED)) {
      return dialog.fail(
          "the primary runs on %s, so no commit needs to be given up; run ha status"
              .formatted(running.get().node()));
    }
    long version = database.record().map(Roles::version).orElse(0L);
    return dialog.confirmAndSend(
        describe(database, self, missing),
        new ControlRequest.AcceptLoss(database.name(), version),
        remarks -> {
          remarks.forEach(dialog::print);
          if (!missing.isEmpty()) {
            // A start that has found no majority would be retried only after a minute.
            ControlResult _ = dialog.daemon().send(new ControlRequest.Clear(database.group()));
          }
          dialog.print("If you archive the log, make a new backup once the database runs.");
          dialog.print(self.node() + " may now become primary; ha status shows the progress.");
          return ExitCode.OK;
        });
  }

  private static List<String> describe(DatabaseStatus database, Member self, List<String> missing) {
    List<String> lines = new ArrayList<>();
    lines.add(database.name() + ": " + database.summary());
    lines.add("");
    lines.add("This makes the data on %s the database.".formatted(self.node()));
    lines.addAll(describeLoss(database.record(), self));
    for (Member other : database.members()) {
      if (!other.equals(self) && other.state().isAnyOf(SERVING)) {
        lines.add(
            "The primary on %s is STOPPED, and its clients are disconnected."
                .formatted(other.node()));
      }
      if (!other.equals(self)) {
        lines.add(
            "%s will need ha replica copy, which keeps its present data under another name."
                .formatted(other.node()));
      }
    }
    if (!missing.isEmpty()) {
      lines.addAll(describePromise(String.join(", ", missing), self.node()));
    }
    return lines;
  }

  private static List<String> describePromise(String missing, String self) {
    return List.of(
        "",
        "No majority can confirm this, so it needs quorum off in ha.cf. Missing: " + missing,
        "You vouch that:",
        "  - the missing members are off, and not merely cut off from %s;".formatted(self),
        "  - they have no commits that %s lacks, or you give those up;".formatted(self),
        "  - you will start them only while %s runs and they can reach it,".formatted(self),
        "    and only with heartbeat 4.5.0 or newer.");
  }

  private static List<String> describeLoss(Optional<Roles> record, Member self) {
    String node = self.node();
    if (self.state().is(State.RESTORED)) {
      return List.of(
          "That data has been restored or replaced. Every commit that it lacks is LOST.");
    }
    if (record.isEmpty()) {
      return List.of(
          "Without a record, it is unknown which node has the newest commits.",
          "Every commit that %s lacks is LOST.".formatted(node));
    }
    if (record.get().names(node)) {
      return List.of(
          "The last known record names %s, but its data or that record may be outdated."
              .formatted(node),
          "Every commit that %s lacks is LOST.".formatted(node));
    }
    String since = WallTimeFormat.local().format(record.get().changedAt());
    String amount =
        self.behindBytes().orElse(0) > 0 ? ": at least " + self.describeLag() + " of log" : "";
    return List.of(
        "%s has been stale since %s, or longer.".formatted(node, since),
        "Every commit that %s has not received since then is LOST%s.".formatted(node, amount));
  }
}
