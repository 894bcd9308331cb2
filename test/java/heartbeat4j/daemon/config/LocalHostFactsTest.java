package heartbeat4j.daemon.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.model.HostFacts.FileKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalHostFactsTest {
  @TempDir private Path directory;

  private LocalHostFacts hostFacts() {
    return new LocalHostFacts(directory, Optional.empty());
  }

  @Test
  void nodeinfoOverridesTheNodeNameOnlyIfItHasANewline() throws IOException {
    String own = hostFacts().nodeName();
    Files.writeString(directory.resolve("nodeinfo"), "other");
    assertEquals(own, hostFacts().nodeName());

    Files.writeString(directory.resolve("nodeinfo"), "other\nrest");
    assertEquals("other", hostFacts().nodeName());
  }

  @Test
  void interfaceLookupFindsLoopbackButNotAnUnknownName() {
    assertTrue(hostFacts().networkInterface("lo").orElseThrow().loopback());
    assertEquals(Optional.empty(), hostFacts().networkInterface("nosuch0"));
  }

  @Test
  void rootExistsAndUnknownUsersAndGroupsDoNot() {
    assertTrue(hostFacts().userExists("root"));
    assertTrue(hostFacts().groupExists("root"));
    assertFalse(hostFacts().userExists("no-such-user"));
    assertFalse(hostFacts().groupExists("no-such-group"));
  }

  @Test
  void onlyExistingUsersHaveIds() {
    assertEquals(0, hostFacts().user("root").orElseThrow().id());
    assertTrue(hostFacts().user("root").orElseThrow().groups().contains(0));
    assertEquals(65534, hostFacts().user("nobody").orElseThrow().id());
    assertEquals(Set.of(65534), hostFacts().user("nobody").orElseThrow().groups());
    assertEquals(Optional.empty(), hostFacts().user("no-such-user"));
    assertEquals(Optional.empty(), hostFacts().user("-G"));
  }

  @Test
  void symbolicLinkIsReportedWithItsTargetAndNotFollowed() throws IOException {
    Path file = Files.writeString(directory.resolve("f"), "");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-x-w-"));
    Path link = Files.createSymbolicLink(directory.resolve("l"), Path.of("f"));

    assertEquals(0100752, hostFacts().directoryEntry(file.toString()).orElseThrow().mode());
    assertEquals("f", hostFacts().directoryEntry(link.toString()).orElseThrow().target());
    assertEquals(
        Files.getOwner(file).getName(), hostFacts().directoryEntry(file.toString()).get().owner());
    assertEquals(Optional.empty(), hostFacts().directoryEntry(directory + "/nosuch"));
    assertEquals(Optional.empty(), hostFacts().directoryEntry("/a\0b"));
  }

  @Test
  void nonExecutableResourceScriptIsNotRead() throws IOException {
    Path script = Files.createDirectory(directory.resolve("resource.d")).resolve("own");
    Files.writeString(script, "text");
    assertEquals(Optional.empty(), hostFacts().readResourceScript("own"));

    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));

    assertEquals(Optional.of("text"), hostFacts().readResourceScript("own"));
  }

  @Test
  void fileKindsAreDistinguished() throws IOException {
    Path file = Files.writeString(directory.resolve("f"), "");
    assertEquals(FileKind.PLAIN, hostFacts().fileKind(file.toString()));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    assertEquals(FileKind.EXECUTABLE, hostFacts().fileKind(file.toString()));
    assertEquals(FileKind.DIRECTORY, hostFacts().fileKind(directory.toString()));
    assertEquals(FileKind.MISSING, hostFacts().fileKind(directory + "/nosuch"));
    assertEquals(FileKind.MISSING, hostFacts().fileKind("/a\0b"));
    assertEquals(FileKind.DEVICE, hostFacts().fileKind("/dev/null"));
    assertEquals(FileKind.TERMINAL, hostFacts().fileKind("/dev/tty"));
  }

  @Test
  void authkeysModeIsReadFromTheSymlinkTarget() throws IOException {
    assertTrue(hostFacts().authkeysEntry().isEmpty());
    Path target = Files.writeString(directory.resolve("target"), "");
    Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rw-r-----"));
    Files.createSymbolicLink(directory.resolve("authkeys"), target);

    assertEquals(0640, hostFacts().authkeysEntry().orElseThrow().mode() & 0777);
  }

  @Test
  void localhostResolvesAndAnUnknownNameDoesNot() {
    assertEquals(
        "127.0.0.1", hostFacts().resolveHostName("localhost").orElseThrow().getHostAddress());
    assertEquals(Optional.empty(), hostFacts().resolveHostName("no-such-host.invalid"));
  }
}
