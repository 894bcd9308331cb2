package heartbeat4j.linux.state;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.Ballot;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.StoredCopy;
import heartbeat4j.protocol.replication.model.Voters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file with a member's copy of the replication record. */
class ReplicationFileTest {
  private static final NodeName ALICE = NodeName.of("alice");
  private static final NodeName BOB = NodeName.of("bob");
  private static final NodeName CAROL = NodeName.of("carol");

  /** As release 4.4.0 writes it; every later release must read this text. */
  private static final String RELEASED =
      """
      id fffffffffffffffe
      promised 7 9
      accepted 7 8
      version 3 6b49d200
      primary alice
      address 198.51.100.1:5432
      replica bob
      lineage 1
      system 7312345678901234567
      nodes alice bob
      position 2 3000060
      voters alice fffffffffffffffe bob 2 carol 3
      former alice fffffffffffffffe bob 2 carol 4
      checksum 34145872
      """;

  private static final StoredCopy COPY =
      new StoredCopy(
          -2,
          new Ballot(7, 9),
          new Ballot(7, 8),
          Optional.of(
              new ReplicationRecord(
                  3,
                  ALICE,
                  "198.51.100.1:5432",
                  Optional.of(BOB),
                  ReplicationRecord.Lineage.of(1, "7312345678901234567", List.of(ALICE, BOB)),
                  new LogPosition(2, 0x3000060),
                  new Voters(
                      new TreeMap<>(Map.of(ALICE, -2L, BOB, 2L, CAROL, 3L)),
                      new TreeMap<>(Map.of(ALICE, -2L, BOB, 2L, CAROL, 4L))),
                  1_800_000_000)));

  @TempDir Path directory;
  private final List<String> errors = new ArrayList<>();
  private ReplicationFile file;

  @BeforeEach
  void nameFile() {
    file = new ReplicationFile(directory, "primary::postgresql::15/main");
  }

  @Test
  void releasedFormatIsWrittenAndRead() throws IOException {
    file.write(COPY);

    assertEquals(RELEASED, Files.readString(directory.resolve("replication-postgresql-15-main")));
    assertEquals(Optional.of(COPY), file.read(errors::add));
  }

  @Test
  void missingFileIsNoError() throws IOException {
    assertEquals(Optional.empty(), file.read(errors::add));
    assertEquals(List.of(), errors);
  }

  @Test
  void everyTruncatedOrChangedFileIsSetAside() throws IOException {
    byte[] intact = RELEASED.getBytes(US_ASCII);
    for (int i = 0; i < intact.length; i++) {
      byte[] changed = intact.clone();
      changed[i] = (byte) (changed[i] ^ 1);
      assertIsSetAside(changed);
      assertIsSetAside(Arrays.copyOf(intact, i));
    }
    assertEquals(2 * intact.length, errors.size());
  }

  private void assertIsSetAside(byte[] content) throws IOException {
    Files.write(file.path(), content);

    assertEquals(Optional.empty(), file.read(errors::add));

    assertFalse(Files.exists(file.path()));
    assertArrayEquals(content, Files.readAllBytes(Path.of(file.path() + ".damaged")));
  }

  @Test
  void unreadableFileIsNotTakenForBlank() throws IOException {
    Files.createDirectory(file.path());

    assertThrows(IOException.class, () -> file.read(errors::add));
    assertTrue(Files.exists(file.path()));
  }
}
