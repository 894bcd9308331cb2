package heartbeat4j.linux.link;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Tracks whether a link works, and reports each change once. Failures come from the link's monitor
 * (sockets, interface, name resolution) and from its sender; the monitor takes precedence.
 *
 * <pre>
 *   unknown ---ok---> open ---monitor or sender failure---> failed(kind)
 *      |               ^--------------no failure------------|  new kind: reported again
 *      +--monitor failure-------------------------------->--+
 * </pre>
 */
final class LinkStateTracker {
  /** Consecutive send failures before the link counts as failed; one full buffer is harmless. */
  static final int SENDS_FAILED_MIN = 3;

  private final Runnable onOpened;
  private final Consumer<LinkFailure> onFailed;
  private Optional<LinkFailure> monitorFailure = Optional.empty();
  private Optional<LinkFailure> sendFailure = Optional.empty();
  private int sendsFailed;
  private boolean reported;
  private Optional<LinkFailure> lastReported = Optional.empty();

  /** Takes the callbacks for state changes. */
  LinkStateTracker(Runnable onOpened, Consumer<LinkFailure> onFailed) {
    this.onOpened = onOpened;
    this.onFailed = onFailed;
  }

  /** Records the monitor's result. */
  synchronized void recordMonitorResult(Optional<LinkFailure> failure) {
    if (failure.isPresent() || monitorFailure.isPresent()) {
      // Earlier send failures no longer apply.
      sendFailure = Optional.empty();
      sendsFailed = 0;
    }
    monitorFailure = failure;
    reportIfChanged();
  }

  /** Records that a packet was sent to all targets, or failed for one of them. */
  synchronized void recordSendResult(Optional<LinkFailure> failure) {
    if (monitorFailure.isPresent()) {
      return;
    }
    sendsFailed = failure.isPresent() ? sendsFailed + 1 : 0;
    sendFailure = sendsFailed >= SENDS_FAILED_MIN ? failure : Optional.empty();
    // Report nothing before the monitor's first result.
    if (reported) {
      reportIfChanged();
    }
  }

  private void reportIfChanged() {
    Optional<LinkFailure> current = monitorFailure.isPresent() ? monitorFailure : sendFailure;
    if (reported && current.map(LinkFailure::kind).equals(lastReported.map(LinkFailure::kind))) {
      return;
    }
    reported = true;
    lastReported = current;
    current.ifPresentOrElse(onFailed, onOpened);
  }
}
