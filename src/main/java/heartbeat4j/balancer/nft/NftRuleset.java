package heartbeat4j.balancer.nft;

import heartbeat4j.balancer.runtime.Netfilter;
import heartbeat4j.protocol.model.Moment;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Commits nftables transactions, and detects those of other programs. */
final class NftRuleset implements AutoCloseable {
  private static final Duration SUSPICION_INTERVAL = Duration.ofSeconds(10);

  private final NftProcess nft;
  private final Netfilter netfilter;
  private final String table;
  private Optional<Netfilter.Monitor> monitor = Optional.empty();
  private Optional<String> monitorError = Optional.empty();
  private Optional<String> alteredBy = Optional.empty();
  private boolean altered;
  private Moment nextSuspicion = Moment.LONG_AGO;
  private boolean foreignChange;

  NftRuleset(NftProcess nft, Netfilter netfilter, String table) {
    this.table = table;
    this.nft = nft;
    this.netfilter = netfilter;
  }

  /** Applies all commands or none; returns the error. */
  Optional<String> commit(String commands) {
    if (monitor.isEmpty()) {
      startMonitor();
    }
    Optional<String> error = nft.runTransaction(commands);
    detectForeignTransactions(error.isEmpty() ? 1 : 0);
    return error;
  }

  private void startMonitor() {
    try {
      monitor = Optional.of(netfilter.openTransactionMonitor(table));
      monitorError = Optional.empty();
    } catch (IOException e) {
      monitorError = Optional.of(e.getMessage());
    }
  }

  /**
   * Detects transactions beyond the given number of this daemon's own. They are counted rather than
   * identified by process ID, because process IDs differ between PID namespaces.
   */
  private void detectForeignTransactions(int ownTransactions) {
    if (monitor.isEmpty()) {
      return;
    }
    try {
      Netfilter.Transactions seen = monitor.get().poll();
      foreignChange |= seen.all() > ownTransactions;
      if (seen.ofTable() > ownTransactions) {
        altered = true;
        alteredBy = seen.process().filter(_ -> ownTransactions == 0).or(() -> alteredBy);
      }
    } catch (IOException e) {
      monitorError = Optional.of(e.getMessage());
      stopMonitor();
    }
  }

  /**
   * A change of the load balancer's tables by another program.
   *
   * @param process absent if notifications were lost, so that the change is only suspected
   */
  record Alteration(Optional<String> process) {}

  /**
   * Reports each alteration once. Alterations that are only suspected are rate-limited, because
   * rewriting the tables can cause notifications to be lost again.
   */
  Optional<Alteration> takeOwnTableAlteration(Moment now) {
    detectForeignTransactions(0);
    if (!altered || (alteredBy.isEmpty() && !now.hasReached(nextSuspicion))) {
      return Optional.empty();
    }
    nextSuspicion = alteredBy.isEmpty() ? now.plus(SUSPICION_INTERVAL) : nextSuspicion;
    Alteration alteration = new Alteration(alteredBy);
    altered = false;
    alteredBy = Optional.empty();
    return Optional.of(alteration);
  }

  /** Whether another program has changed any table since the previous call. */
  boolean getAndClearForeignChange() {
    boolean changed = foreignChange;
    foreignChange = false;
    return changed;
  }

  /** Why changes by other programs go unnoticed. */
  Optional<String> monitorError() {
    return monitorError;
  }

  private void stopMonitor() {
    monitor.ifPresent(Netfilter.Monitor::close);
    monitor = Optional.empty();
  }

  @Override
  public void close() {
    stopMonitor();
    nft.close();
  }
}
