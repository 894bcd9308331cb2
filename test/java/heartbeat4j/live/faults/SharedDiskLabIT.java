package heartbeat4j.live.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The disk of the black-box test and its checks, without a daemon. */
@LabTest
class SharedDiskLabIT {
  @BeforeEach
  void needDisks() {
    Shell.Output check = Lab.checkOwnDisks();
    LabCondition.need(check.exit() == 0, check.line());
  }

  @Test
  void aPowerCutWritesNothingAndTheExaminationFindsWhatIsLost() {
    try (Lab lab = Lab.withOwnDisks("alice")) {
      SharedDisk disk = new SharedDisk(lab);
      LabHost alice = lab.host("alice");
      // A long commit interval, so that only the test decides what is written.
      mount(alice, "commit=600", "printf 1 >synced; sync synced .; printf 2 >cached");

      List<String> damage = disk.powerOffAndExamine(Map.of("synced", "1", "cached", "2"));

      assertEquals(List.of("the acknowledged file cached is missing"), damage);
      assertEquals(
          List.of("the acknowledged file synced has another content"),
          disk.powerOffAndExamine(Map.of("synced", "2")));
      Shell.run(List.of("debugfs", "-wR", "clri files/synced", disk.image().toString()));
      assertTrue(disk.powerOffAndExamine(Map.of()).getFirst().startsWith("e2fsck -fn exits"));
    }
  }

  @Test
  void anUnmountedFileSystemCountsAsOpenWhileItIsHeldAndGoesWithTheLab() throws IOException {
    Path backingFile;
    Path image;
    try (Lab lab = Lab.withOwnDisks("alice", "bob")) {
      SharedDisk disk = new SharedDisk(lab);
      LabHost alice = lab.host("alice");
      LabHost bob = lab.host("bob");
      Path loop = Path.of(bob.read("loop").strip()).getFileName();
      backingFile = Path.of("/sys/block").resolve(loop).resolve("loop/backing_file");
      image = disk.image().toRealPath();
      assertTrue(names(backingFile, image));

      mount(alice, "rw", "true");
      SharedDisk.startContainer(alice).mustSucceed();
      alice.run("umount", SharedDisk.DIRECTORY).mustSucceed();
      mount(bob, "rw", "true");
      disk.freeze(bob).mustSucceed();
      bob.run("umount", SharedDisk.DIRECTORY).mustSucceed();

      assertEquals(List.of(alice, bob), disk.openers());
      alice.powerCut();
      assertEquals(List.of(bob), disk.openers());
    }
    Await.until("the loop device is detached", () -> "", () -> !names(backingFile, image));
  }

  private static void mount(LabHost host, String options, String commands) {
    String script = "mount -t ext4 -o $0 $1 $2; cd $2/files; " + commands;
    host.run("sh", "-ec", script, options, SharedDisk.DEVICE, SharedDisk.DIRECTORY).mustSucceed();
  }

  /** Another lab may get the loop device at any time after its release. */
  private static boolean names(Path backingFile, Path image) {
    try {
      return Files.readString(backingFile).startsWith(image.toString());
    } catch (IOException _) {
      return false;
    }
  }
}
