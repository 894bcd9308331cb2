package heartbeat4j.linux.address;

import heartbeat4j.linux.netlink.AddressChange;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Netlink;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Tracks the kernel's duplicate address detection for an IPv6 address that a script has added. */
public final class DuplicateDetection {
  /** Detection takes at most two seconds, but does not start without a carrier. */
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private DuplicateDetection() {}

  /** The state of duplicate address detection. */
  public sealed interface Verdict {
    /** The address is not tentative or duplicate: detection passed or does not apply. */
    record Used() implements Verdict {}

    /** Another host has the address. */
    record Duplicate(InterfaceAddress entry, String interfaceName) implements Verdict {}

    /** Detection has not finished. */
    record Pending(String interfaceName) implements Verdict {}
  }

  /** Blocks a platform thread until detection finishes or times out. */
  public static Verdict awaitVerdict(AddressResource address)
      throws IOException, InterruptedException {
    try (Netlink netlink = Netlink.open()) {
      Verdict verdict = readState(netlink, address);
      long end = System.nanoTime() + TIMEOUT.toNanos();
      while (verdict instanceof Verdict.Pending && System.nanoTime() < end) {
        Thread.sleep(POLL_INTERVAL);
        verdict = readState(netlink, address);
      }
      return verdict;
    }
  }

  private static Verdict readState(Netlink netlink, AddressResource address) throws IOException {
    NetworkSnapshot network = NetworkSnapshot.read(netlink);
    List<InterfaceAddress> unusable =
        network.findAssignedEntries(address).stream().filter(entry -> !entry.isUsable()).toList();
    if (unusable.isEmpty()) {
      return new Verdict.Used();
    }
    InterfaceAddress entry = unusable.getFirst();
    String interfaceName =
        network.interfaceOf(entry).map(InterfaceState::name).orElse("an interface");
    return entry.isDuplicate()
        ? new Verdict.Duplicate(entry, interfaceName)
        : new Verdict.Pending(interfaceName);
  }

  /** Adds the address again without detection; returns the error, if any. */
  public static Optional<String> readdWithoutDetection(InterfaceAddress entry) throws IOException {
    try (Netlink netlink = Netlink.open()) {
      netlink.deleteAddress(entry);
      return netlink.addAddress(entry.withoutDuplicateDetection())
              instanceof AddressChange.Refused(String reason)
          ? Optional.of(reason)
          : Optional.empty();
    }
  }
}
