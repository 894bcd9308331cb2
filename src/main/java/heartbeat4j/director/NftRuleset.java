package heartbeat4j.director;

import java.io.IOException;
import java.util.Optional;

/** Commits nftables transactions, and tells them from those of other programs. */
final class NftRuleset implements AutoCloseable {
    private final Nft nft;
    private final Netfilter netfilter;
    private Optional<Netfilter.Monitor> monitor = Optional.empty();
    private Optional<String> monitorError = Optional.empty();
    private Optional<String> alteredBy = Optional.empty();
    private boolean foreignChange;

    NftRuleset(Nft nft, Netfilter netfilter) {
        this.nft = nft;
        this.netfilter = netfilter;
    }

    /** Applies all commands or none; returns the error. */
    Optional<String> commit(String commands) {
        if (monitor.isEmpty()) {
            startMonitor();
        }
        Optional<String> error = nft.transaction(commands);
        poll(error.isEmpty() ? 1 : 0);
        return error;
    }

    private void startMonitor() {
        try {
            monitor = Optional.of(netfilter.monitor(KernelTable.NAME));
            monitorError = Optional.empty();
        } catch (IOException e) {
            monitorError = Optional.of(e.getMessage());
        }
    }

    /** Counting needs no process IDs, which differ between PID namespaces. */
    private void poll(int own) {
        if (monitor.isEmpty()) {
            return;
        }
        try {
            Netfilter.Transactions seen = monitor.get().poll();
            foreignChange |= seen.all() > own;
            if (seen.ofTable() > own) {
                alteredBy = seen.process().filter(_ -> own == 0).or(() -> alteredBy);
                alteredBy = Optional.of(alteredBy.orElse("another program"));
            }
        } catch (IOException e) {
            monitorError = Optional.of(e.getMessage());
            stopMonitor();
        }
    }

    /** The program that has changed the load balancer's tables since the previous call. */
    Optional<String> takeAlteration() {
        poll(0);
        Optional<String> by = alteredBy;
        alteredBy = Optional.empty();
        return by;
    }

    /** Whether another program has changed any table since the previous call. */
    boolean takeForeignChange() {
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
