package heartbeat4j.linux.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.linux.process.ScriptRunnerTest;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeUuid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IdentityFilesTest {
  private static final long NOW = 1_795_312_130L;
  private static final String MAIN_CLASS = "heartbeat4j.daemon.Main";

  @TempDir Path tempDir;

  @Test
  void firstGenerationComesFromTheClockInHeartbeatsForm() throws Exception {
    Path file = tempDir.resolve("new/hb_generation");

    var next = new GenerationFile(file).allocateNext(NOW);

    assertEquals(new GenerationFile.Next.Stored(new Generation(NOW + 1), Optional.empty()), next);
    assertEquals("     1795312131\n", Files.readString(file));
    assertFalse(Files.exists(DurableFile.temporaryPath(file)));
  }

  @Test
  void storedGenerationIsIncrementedRegardlessOfTheClock() throws Exception {
    Path file = writeGenerationFile("     1795312131\n");

    assertEquals(NOW + 2, nextGeneration(file, 5).generation().number());
    assertEquals(NOW + 3, nextGeneration(file, NOW * 2).generation().number());
    assertEquals("     1795312133\n", Files.readString(file));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "garbage\n", "-5\n", "1234567890123456\n", "12 34\n", "\0\0\0\0"})
  void damagedGenerationFileFallsBackToTheClockWithANotice(String content) throws Exception {
    var stored = nextGeneration(writeGenerationFile(content), NOW);

    assertEquals(NOW + 1, stored.generation().number());
    assertTrue(stored.notice().orElseThrow().contains("contains no valid generation"));
  }

  @Test
  void generationLeftInTheTemporaryFileIsNotReused() throws Exception {
    Path file = writeGenerationFile("garbage");
    Files.writeString(DurableFile.temporaryPath(file), "     1895312131\n");

    assertEquals(1_895_312_132L, nextGeneration(file, NOW).generation().number());
  }

  @Test
  void generationLongerThanFifteenDigitsIsRefused() throws Exception {
    var next = new GenerationFile(writeGenerationFile("999999999999999\n")).allocateNext(NOW);

    var failed = assertInstanceOf(GenerationFile.Next.Failed.class, next);
    assertTrue(failed.reason().contains("out of range"));
  }

  @Test
  void generationThatCannotBeStoredIsNotGivenOut() throws Exception {
    Path notAFolder = Files.createFile(tempDir.resolve("file"));

    var next = new GenerationFile(notAFolder.resolve("hb_generation")).allocateNext(NOW);

    var failed = assertInstanceOf(GenerationFile.Next.Failed.class, next);
    assertTrue(failed.reason().startsWith("cannot write "), failed.reason());
  }

  @Test
  void uuidIsMadeOnceAndKept() throws Exception {
    Path file = tempDir.resolve("hb_uuid");

    var made = readUuid(file);
    var again = readUuid(file);

    assertEquals(made.uuid(), again.uuid());
    assertTrue(made.notice().isPresent());
    assertTrue(again.notice().isEmpty());
    assertArrayEquals(made.uuid().bytes(), Files.readAllBytes(file));
    assertEquals("rw-r--r--", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    assertNotEquals(made.uuid(), readUuid(tempDir.resolve("other")).uuid());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 15, 16})
  void shortOrEmptyUuidIsReplacedAndReported(int length) throws Exception {
    Path file = Files.write(tempDir.resolve("hb_uuid"), new byte[length]);

    var known = readUuid(file);

    assertTrue(known.uuid().isKnown());
    assertTrue(known.notice().orElseThrow().contains("contained no valid uuid"));
    assertEquals(NodeUuid.BYTES, Files.size(file));
  }

  @Test
  void uuidThatCannotBeReadIsNotReplaced() throws Exception {
    Path directory = Files.createDirectory(tempDir.resolve("hb_uuid"));

    var identity = new UuidFile(directory).readOrCreate();

    assertInstanceOf(UuidFile.Identity.Failed.class, identity);
  }

  @ParameterizedTest
  @CsvSource({
    "primary,27777329-03cf-5454-eb50-6d4a91422a34",
    "secondary,371d0e2b-a362-abdf-684b-700a8a735678"
  })
  void uuidFromNodeNameIsWhatHeartbeatComputes(String name, String uuid) {
    assertEquals(uuid, UuidFile.fromNodeName(name).toString());
  }

  @Test
  void pidFileHasHeartbeatsFormatAndIsRemovedOnClose() throws Exception {
    Path file = tempDir.resolve("run/heartbeat.pid");

    try (PidFile claimed = claimPidFile(file)) {
      assertNotEquals(null, claimed);
      assertEquals(String.format("%10d%n", ProcessHandle.current().pid()), Files.readString(file));
    }

    assertFalse(Files.exists(file));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "rubbish", "         1\n", "4194304\n", "99999999999\n"})
  void stalePidFileIsReplaced(String content) throws Exception {
    Path file = Files.writeString(tempDir.resolve("heartbeat.pid"), content + "\n\n\n\n");

    try (PidFile claimed = claimPidFile(file)) {
      assertNotEquals(null, claimed);
      assertEquals(11, Files.size(file));
    }
  }

  @Test
  void pidFileThatIsRemovedDuringTheClaimIsReleased() throws Exception {
    Path file = tempDir.resolve("heartbeat.pid");
    Path removed = tempDir.resolve("removed");

    PidFile.Claim claim =
        PidFile.claim(
            file,
            MAIN_CLASS,
            it -> Files.exists(removed) || !it.toFile().renameTo(removed.toFile()));

    assertInstanceOf(PidFile.Claim.Claimed.class, claim).file().close();
    // A channel that was left open would still hold its lock.
    assertInstanceOf(PidFile.Claim.Claimed.class, PidFile.claim(removed, MAIN_CLASS))
        .file()
        .close();
  }

  @Test
  void pidFileCannotBeClaimedTwiceByOneProcess() throws Exception {
    Path file = tempDir.resolve("heartbeat.pid");

    try (PidFile claimed = claimPidFile(file)) {
      assertNotEquals(null, claimed);
      assertInstanceOf(PidFile.Claim.Failed.class, PidFile.claim(file, MAIN_CLASS));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {MAIN_CLASS, "heartbeat"})
  void pidFileOfARunningDaemonCannotBeClaimed(String word) throws Exception {
    Path program = tempDir.resolve(word.equals(MAIN_CLASS) ? "java" : "heartbeat");
    Files.copy(Path.of("/bin/sleep").toRealPath(), program);
    // Imitates a daemon: a copy of sleep with its name, or a shell with its main class as an
    // argument.
    List<String> command =
        word.equals(MAIN_CLASS)
            ? List.of("sh", "-c", "sleep 600; true", MAIN_CLASS)
            : List.of(program.toString(), "600");
    Process daemon = new ProcessBuilder(command).start();
    Path file =
        Files.writeString(tempDir.resolve("heartbeat.pid"), String.format("%10d%n", daemon.pid()));
    try {
      ScriptRunnerTest.await(() -> PidFile.runningPid(file, MAIN_CLASS).isPresent());

      assertEquals(new PidFile.Claim.AlreadyRunning(daemon.pid()), PidFile.claim(file, MAIN_CLASS));
      assertEquals(OptionalLong.of(daemon.pid()), PidFile.runningPid(file, MAIN_CLASS));
    } finally {
      daemon.descendants().forEach(ProcessHandle::destroyForcibly);
      daemon.destroyForcibly().waitFor();
    }
  }

  @Test
  void stalePidThatIsNowAThreadOfThisProcessIsNoDaemon() throws Exception {
    Path thread = Path.of("/proc/thread-self").toRealPath();
    Path file = Files.writeString(tempDir.resolve("heartbeat.pid"), thread.getFileName() + "\n");
    String ownArgument = Files.readString(thread.resolve("cmdline")).split("\0", -1)[1];

    assertEquals(OptionalLong.empty(), PidFile.runningPid(file, ownArgument));
  }

  @Test
  void daemonIsKnownByItsCommandLine() {
    assertTrue(isDaemon("heartbeat: master control process"));
    assertTrue(isDaemon("/usr/libexec/heartbeat/heartbeat"));
    assertTrue(isDaemon("java", "-cp", "x", MAIN_CLASS, "-f"));
    assertFalse(isDaemon("vi", "/etc/ha.d/heartbeat"));
    assertFalse(isDaemon("vi", "/etc/ha.d/" + MAIN_CLASS + ".txt"));
    // A zombie has an empty command line.
    assertFalse(isDaemon(""));
    assertFalse(isDaemon("heartbeatd"));
    assertFalse(isDaemon("java", "-cp", "x", "heartbeat4j.tools.Ha"));
  }

  private static boolean isDaemon(String... words) {
    return PidFile.isDaemon(List.of(words), MAIN_CLASS);
  }

  @Test
  void claimOfAnUnwritablePidFileFails() throws Exception {
    Path notAFolder = Files.createFile(tempDir.resolve("file"));

    var claim = PidFile.claim(notAFolder.resolve("heartbeat.pid"), MAIN_CLASS);

    assertInstanceOf(PidFile.Claim.Failed.class, claim);
  }

  private PidFile claimPidFile(Path file) {
    return assertInstanceOf(PidFile.Claim.Claimed.class, PidFile.claim(file, MAIN_CLASS)).file();
  }

  private Path writeGenerationFile(String content) throws IOException {
    return Files.writeString(tempDir.resolve("hb_generation"), content);
  }

  private static GenerationFile.Next.Stored nextGeneration(Path file, long now) {
    return assertInstanceOf(
        GenerationFile.Next.Stored.class, new GenerationFile(file).allocateNext(now));
  }

  private static UuidFile.Identity.Known readUuid(Path file) {
    return assertInstanceOf(UuidFile.Identity.Known.class, new UuidFile(file).readOrCreate());
  }
}
