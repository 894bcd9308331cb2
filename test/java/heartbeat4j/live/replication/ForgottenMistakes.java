package heartbeat4j.live.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Makes the mistakes of the table, and keeps track of those that have not been undone. */
final class ForgottenMistakes {
  /** A mistake on the host where it was made. */
  record Made(Mistake mistake, LabHost host) {
    @Override
    public String toString() {
      return mistake + " on " + host.name();
    }
  }

  private final FaultJournal journal;
  private final List<Made> present = new ArrayList<>();

  ForgottenMistakes(FaultJournal journal) {
    this.journal = journal;
  }

  /** False if it is impossible now, for example because the server is starting. */
  boolean make(Mistake mistake, LabHost host) {
    Made made = new Made(mistake, host);
    boolean needsConfiguration = mistake.editsConfiguration() || mistake.blocksEdits();
    if (present.contains(made) || (needsConfiguration && !findEditBlocks(host).isEmpty())) {
      return false;
    }
    present.add(made);
    Shell.Output output = AdministratorShell.run(host, mistake.name(), mistake.script);
    if (output.exit() != 0) {
      journal.note("  impossible now: %s: %s".formatted(made, output.line()));
      undo(made);
    }
    return output.exit() == 0;
  }

  private List<Made> findEditBlocks(LabHost host) {
    return find(it -> it.host.equals(host) && it.mistake.blocksEdits());
  }

  List<Made> find(Predicate<Made> condition) {
    return present.stream().filter(condition).toList();
  }

  /** The roles as which the application logs in. */
  List<String> applicationRoles() {
    return find(it -> it.mistake == Mistake.NEW_ACCESS_RULE).isEmpty()
        ? List.of("shop")
        : List.of("shop", "billing");
  }

  /** False if it is impossible now, for example because the host is off. */
  boolean undo(Made made) {
    if (!present.contains(made) || made.host.power().equals("off")) {
      return false;
    }
    if (made.mistake.editsConfiguration()) {
      findEditBlocks(made.host).forEach(this::undo);
    }
    Shell.Output output =
        AdministratorShell.run(made.host, made.mistake.name(), made.mistake.undoScript);
    if (output.exit() != 0) {
      journal.note("  cannot undo %s: %s".formatted(made, output.line()));
      return false;
    }
    journal.note("  undo " + made);
    return present.remove(made);
  }

  /** Needs all hosts and the primary to be up. */
  void undoAll() {
    List.copyOf(present).reversed().forEach(this::undo);
    assertEquals(List.of(), present, "mistakes that cannot be undone");
  }

  @Override
  public String toString() {
    return present.toString();
  }
}
