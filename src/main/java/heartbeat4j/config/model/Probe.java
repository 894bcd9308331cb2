package heartbeat4j.config.model;

import static heartbeat4j.protocol.model.Invariants.check;

import java.time.Duration;

/** What a local health check tests. */
public sealed interface Probe {
  /** Whether the two differ at most in their times. */
  default boolean testsSameAs(Probe other) {
    return switch (this) {
      case Script it ->
          other instanceof Script that
              && it.command.equals(that.command)
              && it.user.equals(that.user);
      case Interface _, Replica _ -> equals(other);
      case Program it ->
          other instanceof Program that && it.name.equals(that.name) && it.quorum == that.quorum;
      case File it -> other instanceof File that && it.path.equals(that.path);
    };
  }

  /**
   * A command that passes with exit code 0. Checks with the same command, user and times share one
   * run.
   *
   * @param command path and arguments, for {@code sh -c "exec ..."}
   * @param user the user who runs it
   * @param interval the time between the starts of two runs; runs never overlap
   * @param timeout a run that takes longer is killed with its children and fails
   */
  record Script(String command, String user, Duration interval, Duration timeout) implements Probe {
    public Script {
      check(interval.isPositive(), "interval %s of %s", interval, command);
      check(timeout.isPositive(), "timeout %s of %s", timeout, command);
    }
  }

  /** Passes while the kernel reports that the interface exists, is up and has a carrier. */
  record Interface(String name) implements Probe {}

  /**
   * Passes while at least {@code quorum} processes of that name run.
   *
   * @param name the program's file name, without its directory
   */
  record Program(String name, int quorum, Duration interval) implements Probe {
    public Program {
      check(quorum >= 1, "quorum %d of %s", quorum, name);
      check(interval.isPositive(), "interval %s of %s", interval, name);
    }
  }

  /** Passes while this node could be the database's primary; the replication rules decide that. */
  record Replica(DatabaseResource database) implements Probe {}

  /** Passes while the file is missing, is empty or contains 0. */
  record File(String path, Duration interval) implements Probe {
    public File {
      check(interval.isPositive(), "interval %s of %s", interval, path);
    }
  }
}
