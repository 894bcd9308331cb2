package heartbeat4j.tools.replica;

import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlRequest.CopyResult;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.tools.common.ExitCode;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code ha replica copy}: replaces this node's data by a copy of the primary's. */
@Command(
    name = "copy",
    description = {
      "Replace this node's data by a copy of the primary's.",
      "Run it as root on the node that needs a copy. The present data directory is renamed, not"
          + " deleted. The copy continues if the command is interrupted; run the command again to"
          + " wait for it."
    },
    exitCodeList = {
      " 0:the copy is complete",
      " 1:refused, declined or failed, or heartbeat is not running",
      " 2:invalid arguments",
      "12:the daemon did not respond within 5 s"
    })
final class CopyCommand extends RepairCommand {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  @Override
  ExitCode run(RepairDialog dialog, String name) {
    return dialog.withDatabase(name, (database, self) -> copy(dialog, database, self));
  }

  private static ExitCode copy(
      RepairDialog dialog, DatabaseStatus database, DatabaseStatus.Member self) {
    if (self.state().is(DatabaseStatus.State.COPYING)) {
      return await(dialog, database.name());
    }
    if (database.record().isEmpty()) {
      return dialog.fail("there is no primary to copy from: " + database.summary());
    }
    if (database.record().get().names(self.node())) {
      return dialog.fail(
          "%s is the %s, so it may have the only copy of a commit; its data is not replaced"
              .formatted(self.node(), self.role()));
    }
    List<String> plan =
        List.of(
            "This stops the server of %s on %s,".formatted(database.name(), self.node()),
            "and replaces its data by a copy from %s.".formatted(database.record().get().primary()),
            "The present data directory is kept under another name, so the disk must hold both.");
    return dialog.confirmAndSend(
        plan,
        new ControlRequest.CopyDatabase(database.name()),
        _ -> await(dialog, database.name()));
  }

  private static ExitCode await(RepairDialog dialog, String database) {
    CopyResult query = new CopyResult(database);
    boolean announced = false;
    while (true) {
      try {
        Thread.sleep(POLL_INTERVAL);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return dialog.fail("interrupted; the copy continues");
      }
      ControlResult result = dialog.daemon().send(query);
      if (!isPending(result)) {
        return report(dialog, result);
      }
      if (!announced) {
        dialog.print("The copy is running. It continues if this command is interrupted.");
        announced = true;
      }
    }
  }

  /** The load of the copy may delay the daemon's answer. */
  private static boolean isPending(ControlResult result) {
    return result instanceof ControlResult.Hung
        || result.equals(new ControlResult.Answered(List.of(CopyResult.RUNNING)));
  }

  private static ExitCode report(RepairDialog dialog, ControlResult result) {
    if (result instanceof ControlResult.NotRunning) {
      return dialog.fail("heartbeat has stopped during the copy; start it, and run ha replica");
    }
    return dialog.handle(
        result,
        lines -> {
          dialog.print(
              "The copy is complete" + (lines.size() > 1 ? "; " + lines.get(1) : "") + ".");
          return ExitCode.OK;
        });
  }
}
