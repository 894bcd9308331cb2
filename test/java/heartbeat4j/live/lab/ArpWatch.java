package heartbeat4j.live.lab;

import heartbeat4j.linux.Ip;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.MacAddress;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.packet.NeighbourQuerier;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Probes an address continuously from the switch, by ARP or neighbour solicitation, and records
 * when two hosts answer or none does.
 */
public final class ArpWatch implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMillis(10);

  /** The tolerated gap: on a busy machine, replies may arrive after the next probe. */
  public static final Duration TOLERATED_GAP = INTERVAL.multipliedBy(10);

  /** A longer gap between two probes is reported as a pause of the watcher itself. */
  private static final Duration PAUSE_MAX = Duration.ofMillis(100);

  /** Source addresses of the probes; no lab host uses them. */
  private static final InetAddress FROM_V4 = Ip.of("198.51.100.253");

  private static final InetAddress FROM_V6 = Ip.of("fe80::fe");

  /** More than any test needs; further announcements are dropped. */
  private static final int ANNOUNCEMENTS_MAX = 10_000;

  private final AnswerTimeline timeline = new AnswerTimeline(PAUSE_MAX);
  private final List<Announcement> announcements = new ArrayList<>();
  private final Function<MacAddress, String> names;
  private final Thread thread;
  private volatile boolean closing;
  private volatile Throwable failure;

  /** A gratuitous ARP or unsolicited neighbour advertisement for the address. */
  public record Announcement(long at, String owner) {}

  private ArpWatch(NeighbourQuerier prober, Function<MacAddress, String> names) {
    this.names = names;
    this.thread = Thread.ofPlatform().name("arp watch").daemon().unstarted(() -> run(prober));
  }

  /** Watches an address on the network of eth0. Owners are identified by host name. */
  public static ArpWatch start(Lab lab, String address) {
    String interfaceName = lab.script("seat").mustSucceed().line();
    ArpWatch watch =
        lab.client()
            .inNetwork(
                () -> new ArpWatch(openProber(interfaceName, address), mac -> name(lab, mac)));
    watch.thread.start();
    return watch;
  }

  private static NeighbourQuerier openProber(String interfaceName, String address)
      throws IOException {
    InetAddress watched = Ip.of(address);
    try (Netlink netlink = Netlink.open()) {
      InterfaceState on =
          LabNetwork.requireSuccess(netlink.listInterfaces()).stream()
              .filter(state -> state.name().equals(interfaceName))
              .findFirst()
              .orElseThrow();
      return NeighbourQuerier.open(
          on, watched.getAddress().length == 4 ? FROM_V4 : FROM_V6, watched);
    }
  }

  /** A lab MAC address ends with the host's number (see hosts.sh); any other is shown as is. */
  private static String name(Lab lab, MacAddress mac) {
    List<LabHost> hosts = lab.hosts();
    int number = (int) (mac.value() & 0xff);
    boolean isLabHost = mac.value() >>> 16 == 0x0200_0000L && number > 0 && number <= hosts.size();
    return isLabHost ? hosts.get(number - 1).name() : mac.toString();
  }

  private void run(NeighbourQuerier prober) {
    try (prober) {
      while (!closing) {
        sample(prober);
      }
    } catch (IOException | RuntimeException e) {
      failure = e;
    }
  }

  /** Takes one sample. Replies normally arrive well within the interval. */
  private void sample(NeighbourQuerier prober) throws IOException {
    long begin = System.nanoTime();
    Set<String> owners = new TreeSet<>();
    prober.sendRequest();
    long end = begin + INTERVAL.toNanos();
    for (long left = INTERVAL.toNanos(); left > 0; left = end - System.nanoTime()) {
      Optional<NeighbourQuerier.AddressClaim> packet = prober.receive(Duration.ofNanos(left));
      packet.ifPresent(w -> recordPacket(w, owners));
    }
    timeline.addSample(begin, owners);
  }

  private void recordPacket(NeighbourQuerier.AddressClaim packet, Set<String> owners) {
    String owner = names.apply(packet.mac());
    switch (packet) {
      case NeighbourQuerier.AddressClaim.Answer _ -> owners.add(owner);
      case NeighbourQuerier.AddressClaim.Announcement _ -> recordAnnouncement(owner);
    }
  }

  private void recordAnnouncement(String owner) {
    synchronized (announcements) {
      if (announcements.size() < ANNOUNCEMENTS_MAX) {
        announcements.add(new Announcement(System.nanoTime(), owner));
      }
    }
  }

  /** A mark for {@link #since}. */
  public static long mark() {
    return System.nanoTime();
  }

  /** Everything since the watch began. */
  public AnswerTimeline.Part all() {
    assertNotFailed();
    return timeline.all();
  }

  /** A safety assertion: two hosts have never answered at the same time. */
  public void assertNeverOnTwoHosts() {
    Safety.assertNoOverlap(Safety.Subject.ADDRESS, overlaps());
    assertNotFailed();
  }

  private List<String> overlaps() {
    AnswerTimeline.Part all = timeline.all();
    return all.overlapTime().isZero() ? List.of() : List.of("two hosts answered:\n" + all);
  }

  public AnswerTimeline.Part since(long mark) {
    return between(mark, System.nanoTime());
  }

  AnswerTimeline.Part between(long mark, long end) {
    assertNotFailed();
    return timeline.between(mark, end);
  }

  /** The host, if any, that was the only one to answer during the last {@code time}. */
  public Optional<String> soleOwner(Duration time) {
    long now = System.nanoTime();
    AnswerTimeline.Part part = between(now - time.toNanos(), now);
    return timeline.currentOwners().stream().findFirst().filter(part::isAnsweredOnlyBy);
  }

  /** The announcements of all hosts since the watch began. */
  public List<Announcement> announcements() {
    assertNotFailed();
    synchronized (announcements) {
      return List.copyOf(announcements);
    }
  }

  /** Waits until these hosts, and no others, answer. */
  public void awaitOwners(String... owners) {
    Await.until(
        "the address is answered by " + List.of(owners),
        () -> all().toString(),
        () -> {
          assertNotFailed();
          return timeline.currentOwners().equals(Set.of(owners));
        });
  }

  /** A watch that has failed must not be mistaken for one that saw no violation. */
  private void assertNotFailed() {
    if (failure != null) {
      throw new AssertionError("the watch has failed", failure);
    }
  }

  @Override
  public void close() {
    closing = true;
    Safety.recordOverlaps(Safety.Subject.ADDRESS, overlaps());
    try {
      thread.join(Await.GENEROUS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
