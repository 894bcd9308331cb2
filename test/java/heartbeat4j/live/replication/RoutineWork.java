package heartbeat4j.live.replication;

import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;

/** Performs the administrator's tasks that are complete when they end, and need no undoing. */
final class RoutineWork {
  /** The tasks, with the role that their node must have. */
  enum Task {
    /** Standby, upgrade and online, as the manual says. */
    MANUAL_UPGRADE(Mistake.Target.ANY),
    UNATTENDED_UPGRADE(Mistake.Target.ANY),
    PLANNED_MOVE(Mistake.Target.REPLICA),
    SERVER_RESTART(Mistake.Target.ANY),
    RECREATE_DATABASE(Mistake.Target.PRIMARY),
    TERMINATE_SESSIONS(Mistake.Target.ANY);

    final Mistake.Target target;

    Task(Mistake.Target target) {
      this.target = target;
    }
  }

  /** The database stays until the next time, so that the cluster's checks can find it. */
  private static final String RECREATE_DATABASE =
      "sql 'drop database if exists scratch' 'create database scratch'";

  private static final String TERMINATE_SESSIONS =
      """
      sql "select count(pg_terminate_backend(pid)) from pg_stat_activity
        where backend_type in ('client backend', 'walsender') and pid <> pg_backend_pid()"
      """;

  private final ForgottenMistakes mistakes;
  private final FaultJournal journal;

  RoutineWork(ForgottenMistakes mistakes, FaultJournal journal) {
    this.mistakes = mistakes;
    this.journal = journal;
  }

  /** False if the task is impossible now. A command that the cluster refuses counts as done. */
  boolean perform(Task task, LabHost host) {
    return switch (task) {
      case MANUAL_UPGRADE -> canStopServer(host) && upgradeInStandby(host);
      case UNATTENDED_UPGRADE -> canStopServer(host) && upgrade(host);
      case PLANNED_MOVE -> {
        run(host, "timeout 100 ha move --wait $vip " + host.name());
        yield true;
      }
      case SERVER_RESTART -> canStopServer(host) && run(host, "restart").exit() == 0;
      case RECREATE_DATABASE -> recreateDatabase(host);
      case TERMINATE_SESSIONS -> run(host, TERMINATE_SESSIONS).exit() == 0;
    };
  }

  /** PostgreSQL's own shutdown waits for the archiver, with or without a cluster. */
  private boolean canStopServer(LabHost host) {
    return mistakes
        .find(new ForgottenMistakes.Made(Mistake.HANGING_ARCHIVE, host)::equals)
        .isEmpty();
  }

  private boolean upgradeInStandby(LabHost host) {
    if (!mistakes.make(Mistake.FORGOTTEN_STANDBY, host)) {
      return false;
    }
    upgrade(host);
    mistakes.undo(new ForgottenMistakes.Made(Mistake.FORGOTTEN_STANDBY, host));
    return true;
  }

  private boolean upgrade(LabHost host) {
    journal.note(
        "  dpkg on %s: %s".formatted(host.name(), ServerPackages.installOtherVersion(host)));
    return true;
  }

  private boolean recreateDatabase(LabHost host) {
    Shell.Output output = run(host, RECREATE_DATABASE);
    assertFalse(
        output.text().contains("is being accessed by other users"),
        () -> "a session of the cluster disturbs the administrator: " + output.line());
    return output.exit() == 0;
  }

  private Shell.Output run(LabHost host, String script) {
    Shell.Output output = AdministratorShell.run(host, "routine", script);
    if (output.exit() != 0) {
      journal.note(
          "  %s# %s\nexit code %d: %s"
              .formatted(host.name(), script.strip(), output.exit(), output.line()));
    }
    return output;
  }
}
