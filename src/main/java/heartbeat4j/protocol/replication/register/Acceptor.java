package heartbeat4j.protocol.replication.register;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.replication.model.Ballot;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.StoredCopy;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** This member's copy of the record. It answers a proposer only with what is on its disk. */
final class Acceptor {
  private static final Duration STORE_RETRY = Duration.ofSeconds(2);

  private final Consumer<ReplicationAction> actions;
  private StoredCopy latest;
  private StoredCopy durable;
  private Optional<StoredCopy> storing = Optional.empty();
  private Moment retryAt = Moment.NEVER;

  Acceptor(StoredCopy stored, Consumer<ReplicationAction> actions) {
    this.latest = stored;
    this.durable = stored;
    this.actions = actions;
  }

  /** Returns the answer if it need not wait for the disk. */
  Optional<StoredCopy> onPrepare(Ballot ballot) {
    if (ballot.isHigherThan(latest.promised())) {
      latest = new StoredCopy(latest.id(), ballot, latest.accepted(), latest.record());
    }
    return storeOrAnswer();
  }

  /** Returns the answer if it need not wait for the disk. */
  Optional<StoredCopy> onAccept(Ballot ballot, ReplicationRecord record) {
    if (!latest.promised().isHigherThan(ballot)) {
      latest = new StoredCopy(latest.id(), ballot, ballot, Optional.of(record));
    }
    return storeOrAnswer();
  }

  private Optional<StoredCopy> storeOrAnswer() {
    storeIfChanged();
    return latest.equals(durable) ? Optional.of(durable) : Optional.empty();
  }

  /** Returns the answer that has waited for the write. */
  Optional<StoredCopy> onStoreFinished(Moment now, boolean succeeded) {
    StoredCopy written = storing.orElseThrow();
    storing = Optional.empty();
    if (!succeeded) {
      retryAt = now.plus(STORE_RETRY);
      return Optional.empty();
    }
    durable = written;
    storeIfChanged();
    return Optional.of(durable);
  }

  void onTimePassed(Moment now) {
    if (now.hasReached(retryAt)) {
      storeIfChanged();
    }
  }

  private void storeIfChanged() {
    retryAt = Moment.NEVER;
    if (storing.isEmpty() && !latest.equals(durable)) {
      storing = Optional.of(latest);
      actions.accept(new ReplicationAction.Store(latest));
    }
  }

  Moment wakeAt() {
    return retryAt;
  }

  /** The copy in memory, which is ahead of the disk while a write is pending or failing. */
  StoredCopy latest() {
    return latest;
  }

  StoredCopy durable() {
    return durable;
  }
}
