package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.remote.Connector;
import heartbeat4j.tools.remote.NodeException;
import heartbeat4j.tools.remote.Session;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Records what a command changes on each node, and ends the command between two calls when a signal
 * interrupts it. Nothing is rolled back then: Ctrl-C also ends the ssh processes, and a repeated
 * command continues from any step.
 */
final class CommandProgress implements Connector {
  private final Connector connector;
  private final Duration waitMax;

  // Guarded by this object, because the signal arrives on another thread.
  private final Map<String, List<String>> changesByNode = new LinkedHashMap<>();
  private Optional<Change> unconfirmed = Optional.empty();
  private boolean calling;
  private boolean interrupted;
  private boolean localFilesRemoved;

  /** A call that changes a node, in words that follow "has" and "may have". */
  private record Change(String node, String text, boolean removesHaCf) {}

  /**
   * Observes all sessions of the connector.
   *
   * @param waitMax how long a failed call waits for the signal that may have caused it, and how
   *     long a signal waits for the present call
   */
  CommandProgress(Connector connector, Duration waitMax) {
    this.connector = connector;
    this.waitMax = waitMax;
  }

  @Override
  public String localNode() {
    return connector.localNode();
  }

  @Override
  public Session connect(String node) {
    Session session = perform(Optional.empty(), () -> connector.connect(node));
    session.setInterceptor(
        (method, arguments, call) -> perform(describe(node, method, arguments), call));
    return session;
  }

  private static Optional<Change> describe(String node, Method method, Object[] arguments) {
    return switch (method.getName()) {
      case "install" ->
          describeInstallation(node, (Map<?, ?>) arguments[0], (Map<?, ?>) arguments[1]);
      case "tryReload" -> Optional.of(new Change(node, "reloaded", false));
      case "enableAndStart" -> Optional.of(new Change(node, "started heartbeat", false));
      case "disableAndStop" ->
          Optional.of(new Change(node, "stopped and disabled heartbeat", false));
      case "changeLayout" -> Optional.of(new Change(node, "changed the layout", false));
      case "prepareHost" -> Optional.of(new Change(node, "prepared PostgreSQL", false));
      case "preparePrimary" -> Optional.of(new Change(node, "created the replication role", false));
      case "adopt" -> Optional.of(new Change(node, "adopted the replica", false));
      case "dropSlots" -> Optional.of(new Change(node, "dropped the former slots", false));
      case "startCopy", "startCopyByDaemon" ->
          Optional.of(new Change(node, "begun to copy the database", false));
      case "installShared" -> Optional.of(new Change(node, "written PostgreSQL's files", false));
      case "reloadServer" -> Optional.of(new Change(node, "reloaded PostgreSQL", false));
      case "restartServer" -> Optional.of(new Change(node, "restarted PostgreSQL", false));
      case "createRecord" -> Optional.of(new Change(node, "stored the replication record", false));
      default -> Optional.empty();
    };
  }

  private static Optional<Change> describeInstallation(
      String node, Map<?, ?> before, Map<?, ?> after) {
    List<String> written = new ArrayList<>();
    List<String> removed = new ArrayList<>();
    after.forEach((name, file) -> {
      if (!file.equals(before.get(name))) {
        (file.equals(NodeFile.MISSING) ? removed : written).add(name.toString());
      }
    });
    StringJoiner text = new StringJoiner(" and ");
    if (!written.isEmpty()) {
      text.add("written " + String.join(", ", written));
    }
    if (!removed.isEmpty()) {
      text.add("removed " + String.join(", ", removed));
    }
    return Optional.of(ConfigText.printable(text.toString()))
        .filter(it -> !it.isEmpty())
        .map(it -> new Change(node, it, removed.contains(ConfigFiles.HA_CF)));
  }

  /** Throws {@link CancellationException} instead of calling or failing after a signal. */
  private <T> T perform(Optional<Change> change, Supplier<T> call) {
    begin(change);
    try {
      T result = call.get();
      // A reload returns the reason if the daemon has refused.
      end(!(result instanceof Optional<?> refusal && refusal.isPresent()));
      return result;
    } catch (NodeException e) {
      endWithFailure(e);
      throw e;
    }
  }

  private synchronized void begin(Optional<Change> change) {
    throwIfInterrupted();
    unconfirmed = change;
    calling = true;
  }

  private synchronized void end(boolean carriedOut) {
    if (carriedOut) {
      unconfirmed.ifPresent(it -> recordChange(it, "has "));
    }
    unconfirmed = Optional.empty();
    calling = false;
    notifyAll();
  }

  /** The end of an ssh process can be noticed before the signal that has ended it. */
  private synchronized void endWithFailure(NodeException failure) {
    calling = false;
    notifyAll();
    await(() -> interrupted);
    throwIfInterrupted();
    if (failure.kind() != NodeException.Kind.REFUSED) {
      unconfirmed.ifPresent(it -> recordChange(it, "may have "));
    }
    unconfirmed = Optional.empty();
  }

  private void throwIfInterrupted() {
    if (interrupted) {
      throw new CancellationException();
    }
  }

  private void recordChange(Change change, String verb) {
    changesByNode.computeIfAbsent(change.node(), _ -> new ArrayList<>()).add(verb + change.text());
    localFilesRemoved |= change.removesHaCf() && change.node().equals(localNode());
  }

  /** Prevents all further calls, and returns the report for the operator. */
  synchronized String interrupt(String commandLine) {
    interrupted = true;
    notifyAll();
    await(() -> !calling || unconfirmed.isEmpty());
    unconfirmed.ifPresent(it -> recordChange(it, "may have "));
    unconfirmed = Optional.empty();
    if (changesByNode.isEmpty()) {
      return "interrupted; nothing was changed";
    }
    StringJoiner report = new StringJoiner("\n");
    report.add("interrupted; the change may be incomplete. So far:");
    changesByNode.forEach(
        (node, changes) -> report.add("  " + node + " " + String.join("; ", changes)));
    String place = localFilesRemoved ? " on a remaining member" : "";
    return report
        .add("to complete it, run the command again" + place + ": " + commandLine)
        .toString();
  }

  private synchronized void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + waitMax.toNanos();
    try {
      while (!condition.getAsBoolean() && System.nanoTime() - deadline < 0) {
        wait(1 + Duration.ofNanos(Math.max(0, deadline - System.nanoTime())).toMillis());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
