package heartbeat4j.live.faults;

import heartbeat4j.live.faults.DiskFault.Kind;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Safety;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.protocol.model.status.StatusProblem;
import java.util.List;
import java.util.function.Consumer;

/**
 * Makes the writer of a {@link BlackBox} give up a file system that its kernel cannot release.
 * Closing it switches all hosts off, and fails if the file system or a file is damaged.
 */
public final class BlackBoxFileSystem implements AutoCloseable {
  private static final int DAMAGES_SHOWN_MAX = 20;

  final SharedDisk disk;
  private final BlackBox box;
  private final DiskCluster cluster;
  private final SharedDiskClient client;
  private final Consumer<String> journal;
  private List<String> damage = List.of();
  private int holds;

  BlackBoxFileSystem(BlackBox box, Consumer<String> journal) {
    this.box = box;
    this.cluster = box.cluster;
    this.journal = journal;
    disk = new SharedDisk(cluster.lab);
    client = new SharedDiskClient(cluster.lab, disk);
    cluster.failOn(client::overlap);
  }

  /** Plays a fault that lasts until the writer's stop waits, and then requires the takeover. */
  void holdUntilStopWaits(DiskFault fault) {
    cluster.await("no group is starting or stopping", box.shortages::isSettled);
    LabHost owner = cluster.writer();
    box.disturb(
        fault,
        () ->
            cluster.await(
                "the status of " + owner.name() + " reports the device in use",
                () ->
                    owner
                        .command("ha", "status", "--json")
                        .text()
                        .contains(StatusProblem.Code.DEVICE_IN_USE.id())));
    cluster.awaitTakeoverFrom(owner);
    cluster.start();
    awaitNewFile();
  }

  /** Returns the repair. */
  Runnable inject(DiskFault fault, LabHost target, LabHost peer) {
    Runnable release = fault.kind() == Kind.FROZEN_FILE_SYSTEM ? freeze(target) : contain(target);
    journal.accept("    then " + fault.demand());
    return switch (fault.demand()) {
      case MONITOR -> {
        Runnable cure = box.killService(target);
        yield () -> {
          release.run();
          cure.run();
        };
      }
      case MOVE -> {
        box.move(target, peer);
        yield release;
      }
      case PEER_FAILURE -> {
        cluster.power.exclusively(target::powerCut);
        yield release;
      }
    };
  }

  /** A write in progress would keep the mount busy, and the unmount would simply fail. */
  private Runnable freeze(LabHost host) {
    client.pause(host);
    count(disk.freeze(host), host);
    return () -> {
      disk.thaw(host).mustSucceed();
      client.resume(host);
    };
  }

  private Runnable contain(LabHost host) {
    count(SharedDisk.startContainer(host), host);
    return () -> box.logIfFailed(SharedDisk.stopContainer(host));
  }

  /** The last writer may be off or have unmounted the disk, such as during a member change. */
  private void count(Shell.Output hold, LabHost host) {
    box.logIfFailed(hold);
    holds += hold.exit() == 0 && disk.openers().contains(host) ? 1 : 0;
  }

  void awaitNewFile() {
    int before = client.acknowledgedCount();
    cluster.await("a file is stored", () -> client.acknowledgedCount() > before);
  }

  /** The number of freezes and namespaces that have met an open file system. */
  public int holds() {
    return holds;
  }

  public int acknowledgedFiles() {
    return client.acknowledgedCount();
  }

  public boolean wasOpenTwice() {
    return client.overlap().isPresent();
  }

  /** Known after {@link #close}. */
  public boolean isDamaged() {
    return !damage.isEmpty();
  }

  @Override
  public void close() {
    client.stop();
    cluster.power.close();
    damage = disk.powerOffAndExamine(client.acknowledged());
    journal.accept("%d files compared, %d damages".formatted(acknowledgedFiles(), damage.size()));
    if (isDamaged()) {
      throw Safety.violation(String.join("\n", damage.stream().limit(DAMAGES_SHOWN_MAX).toList()));
    }
  }
}
