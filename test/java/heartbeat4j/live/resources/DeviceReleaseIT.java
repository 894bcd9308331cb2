package heartbeat4j.live.resources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.protocol.model.status.StatusProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A real ext4 that the kernel keeps open after its unmount stays away from the peer. */
@LabTest
class DeviceReleaseIT {
  private static final String DISK = "/run/disk";
  private static final String DATA = "/run/data";
  private static final String PARAMETERS = "ha.d/conf/OCF/Filesystem/data";

  /** Copies the host's mounts, as the start of a container does. */
  private static final String CONTAINER = "exec unshare --mount --propagation private sleep 600";

  private static final String IN_CONTAINER = "in the mount namespace of process";
  private static final String END_HOLDER = "kill $(cat /run/holder.pid)";

  private static final String DISK_HELD = StatusProblem.Code.DISK_HELD.id();

  private final List<String> written = new ArrayList<>();

  @BeforeEach
  void needTheAgent() {
    LabCondition.need("modprobe", "kmod");
    LabCondition.need("fuser", "psmisc");
    LabCondition.need(
        Files.isExecutable(Path.of("/usr/lib/ocf/resource.d/heartbeat/Filesystem")),
        "the agent Filesystem is missing; apt-get install resource-agents");
  }

  @Test
  @Tag("long")
  void startsAndMovesWaitForAContainerAFreezeAndAnOpenFile() throws IOException {
    try (DiskImage disk = new DiskImage();
        Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1)) {
      prepare(cluster, disk, "Filesystem::%s::%s/::ext4".formatted(DISK, DATA));
      LabHost one = cluster.primary;
      LabHost other = cluster.secondary;
      String earlierMount = "mount %s /mnt && exec sleep 600".formatted(DISK);
      startHolder(cluster, one, "exec unshare --mount sh -c '" + earlierMount + "'");

      cluster.lab.hosts().forEach(LabHost::startDaemon);
      awaitHolder(cluster, one, "it is mounted at /mnt " + IN_CONTAINER);
      assertFalse(isMounted(one));
      shell(one, END_HOLDER);
      awaitRunning(cluster, one);

      startHolder(cluster, one, CONTAINER);
      assertTrue(one.command("ha", "disable", "Svc::p").exit() != 0);
      one.command("hb_standby").mustSucceed();
      one.awaitLog("waits for the holder of its disk");
      assertTrue(status(one).contains(IN_CONTAINER));
      cluster.lab.await("the peer warns too", () -> status(other).contains(DISK_HELD));
      assertEquals(1, other.command("ha", "disable", "Svc::p").exit());
      assertEquals(List.of(one.name()), cluster.owners("s"));
      shell(one, END_HOLDER);
      awaitRunning(cluster, other);

      shell(other, "fsfreeze -f " + DATA);
      try {
        moveAfterRelease(cluster, disk, other, DATA + " is frozen", "fsfreeze -u " + DATA);
      } finally {
        other.run("fsfreeze", "-u", DATA);
      }

      startHolder(cluster, one, "exec sleep 600 <" + DATA + "/" + written.getFirst());
      shell(one, "umount --lazy " + DATA);
      moveAfterRelease(cluster, disk, one, "(sleep) has a file", END_HOLDER);

      other.command("ha", "disable", "--wait", "Svc::p").mustSucceed();
      assertEquals(0, disk.countOpenFileSystems());
      disk.assertConsistent();
    }
  }

  @Test
  void onlyTheLastMountUnitOfADeviceWaitsAndABindMountNeverDoes() throws IOException {
    try (DiskImage disk = new DiskImage();
        Cluster cluster = Cluster.withSystemd("off")) {
      for (LabHost host : cluster.lab.hosts()) {
        writeMountUnit(host, "run-data", DISK, "defaults");
        writeMountUnit(host, "run-second", DISK, "defaults");
        writeMountUnit(host, "run-below", DATA + "/lost+found", "bind");
        writeMountUnit(host, "run-programs", "/usr/bin", "bind,ro");
        shell(host, "systemctl daemon-reload");
      }
      prepare(cluster, disk, "run-data.mount run-second.mount run-below.mount run-programs.mount");
      start(cluster);

      shell(cluster.primary, "mkdir /run/manual && mount %s /run/manual".formatted(DISK));

      moveAfterRelease(
          cluster, disk, cluster.primary, "it is mounted at /run/manual", "umount /run/manual");
    }
  }

  @Test
  void aFailedStopOutlastsTheDaemonAndAnEditedParameterFile() throws IOException {
    String timeout = "resource_timeout OCF::Filesystem::data stop=4";
    try (DiskImage disk = new DiskImage();
        Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1, timeout)) {
      LabHost owner = cluster.primary;
      cluster.lab.hosts().forEach(host -> writeParameters(host, DISK));
      prepare(cluster, disk, "OCF::Filesystem::data");
      start(cluster);
      writeParameters(owner, "/dev/replacement");
      owner.setBehavior("s", "stop", "sleep", "3");

      owner.command("hb_standby").mustSucceed();
      startHolder(cluster, owner, CONTAINER);

      owner.awaitLog("Resource STOP failure");
      awaitHolder(cluster, owner, IN_CONTAINER);
      assertStaysOn(cluster, disk, owner);

      // The peer goes first, because it would take over from a dead daemon.
      cluster.secondary.kill();
      owner.kill();
      owner.deleteLogs();
      cluster.lab.hosts().forEach(LabHost::startDaemon);

      // The new daemon stops the group again, or takes it back.
      owner.awaitLog("is still in use");
      assertStaysOn(cluster, disk, owner);
      shell(owner, END_HOLDER);
      awaitRunning(cluster, cluster.secondary);
    }
  }

  @Test
  void aStopEndsItsOwnMountsAndUsersButNotThoseOfADiskWithALongerName() throws IOException {
    try (DiskImage disk = new DiskImage();
        DiskImage longer = new DiskImage();
        Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1)) {
      LabHost owner = cluster.primary;
      prepare(cluster, disk, "Filesystem::/dev/shm/vg-data::%s::ext4".formatted(DATA));
      longer.attach(owner, DISK + "2");
      for (LabHost host : cluster.lab.hosts()) {
        shell(host, "mount -t tmpfs tmpfs /dev/shm && cp -aL %s /dev/shm/vg-data".formatted(DISK));
      }
      shell(owner, "cp -aL %s2 /dev/shm/vg-data-2".formatted(DISK));
      shell(owner, "mkdir %1$s2 && mount /dev/shm/vg-data-2 %1$s2".formatted(DATA));
      start(cluster);
      shell(owner, "mkdir '/run/a b' && mount --bind %s/lost+found '/run/a b'".formatted(DATA));
      startHolder(cluster, owner, "cd '/run/a b' && exec sleep 600");
      startHolder(cluster, owner, "cd " + DATA + "2 && exec sleep 600");

      owner.command("hb_standby").mustSucceed();

      awaitRunning(cluster, cluster.secondary);
      assertEquals(1, disk.countOpenFileSystems());
      shell(
          owner, "findmnt %s2 && grep -x sleep /proc/$(cat /run/holder.pid)/comm".formatted(DATA));
    }
  }

  /** The standby's mounts are read-only and skip the journal, so that they damage nothing. */
  @Test
  void aMountOnTheStandbyBlocksNothingAndIsNeverAdopted() throws IOException {
    try (DiskImage disk = new DiskImage();
        Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1)) {
      for (LabHost host : cluster.lab.hosts()) {
        disk.attach(host, DISK);
        String line = "primary Filesystem::%s::%s::ext4 Svc::s\n".formatted(DISK, DATA);
        host.write("ha.d/haresources", "rw-r--r--", line);
      }
      LabHost standby = cluster.secondary;
      shell(standby, "mount -o ro,noload %s /mnt".formatted(DISK));

      start(cluster);
      shell(standby, "mkdir -p %1$s && mount --bind /mnt %1$s && umount /mnt".formatted(DATA));
      cluster.primary.command("hb_standby").mustSucceed();

      awaitRunning(cluster, standby);
      assertEquals(1, disk.countOpenFileSystems());
    }
  }

  private static void prepare(Cluster cluster, DiskImage disk, String storage) {
    for (LabHost host : cluster.lab.hosts()) {
      disk.attach(host, DISK);
      host.write("ha.d/haresources", "rw-r--r--", "primary Svc::p " + storage + " Svc::s\n");
    }
  }

  private static void writeParameters(LabHost host, String device) {
    host.write(
        PARAMETERS, "rw-r--r--", "device=%s\ndirectory=%s\nfstype=ext4\n".formatted(device, DATA));
    shell(
        host, "cp %s /etc/ha.d/resource.d".formatted(Path.of("resources.d/OCF").toAbsolutePath()));
  }

  private static void writeMountUnit(LabHost host, String name, String what, String options) {
    String unit =
        "[Unit]\nDefaultDependencies=no\n[Mount]\nWhat=%s\nWhere=/%s\nOptions=%s\n"
            .formatted(what, name.replace('-', '/'), options);
    host.run("sh", "-c", "echo \"$0\" >/etc/systemd/system/$1.mount", unit, name).mustSucceed();
  }

  private void start(Cluster cluster) {
    cluster.lab.hosts().forEach(LabHost::startDaemon);
    awaitRunning(cluster, cluster.primary);
  }

  /** The new owner must see every earlier file, and adds one. */
  private void awaitRunning(Cluster cluster, LabHost owner) {
    cluster.awaitOwner("s", owner);
    assertTrue(isMounted(owner), cluster.lab::diagnostics);
    written.add("file" + written.size());
    assertEquals(
        written,
        shell(owner, "cd %s && echo text >%s && ls file*".formatted(DATA, written.getLast()))
            .lines()
            .toList());
  }

  private static void startHolder(Cluster cluster, LabHost host, String command) {
    shell(host, "rm -f /run/holder.pid");
    host.runInBackground("holder.log", "sh", "-c", "echo $$ >/run/holder.pid; " + command);
    cluster.lab.await(
        "the holder runs",
        () -> host.run("sh", "-c", "grep -x sleep /proc/$(cat /run/holder.pid)/comm").exit() == 0);
  }

  private void moveAfterRelease(
      Cluster cluster, DiskImage disk, LabHost owner, String holder, String release) {
    owner.command("hb_standby").mustSucceed();

    awaitHolder(cluster, owner, holder);
    awaitHolder(cluster, owner, "the stop fails and");
    assertStaysOn(cluster, disk, owner);

    shell(owner, release);
    awaitRunning(cluster, peerOf(cluster, owner));
    assertEquals(1, disk.countOpenFileSystems());
    // A node's problems reach its peer's status a moment later.
    cluster.lab.await(
        "the status reports no device in use",
        () -> !status(owner).contains(StatusProblem.Code.DEVICE_IN_USE.id()));
  }

  private static void awaitHolder(Cluster cluster, LabHost host, String holder) {
    cluster.lab.await(
        "the status says: " + holder,
        () -> {
          String status = status(host);
          return status.contains(StatusProblem.Code.DEVICE_IN_USE.id()) && status.contains(holder);
        });
  }

  /** The service to the left of the disk stops only after it. */
  private static void assertStaysOn(Cluster cluster, DiskImage disk, LabHost owner) {
    assertEquals(List.of(owner.name()), cluster.owners("p"), cluster.lab::diagnostics);
    assertFalse(isMounted(peerOf(cluster, owner)), cluster.lab::diagnostics);
    assertEquals(1, disk.countOpenFileSystems());
  }

  private static LabHost peerOf(Cluster cluster, LabHost host) {
    return host.equals(cluster.primary) ? cluster.secondary : cluster.primary;
  }

  private static boolean isMounted(LabHost host) {
    return host.run("findmnt", DATA).exit() == 0;
  }

  private static String status(LabHost host) {
    return host.command("ha", "status", "--json").text();
  }

  private static String shell(LabHost host, String command) {
    return host.run("sh", "-c", command).mustSucceed().text();
  }
}
