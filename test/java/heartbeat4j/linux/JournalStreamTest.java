package heartbeat4j.linux;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.address.ScriptCall;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalStreamTest {
  @TempDir private Path directory;

  @Test
  void linesAreDuplicatesOnlyIfBothStderrAndSyslogLeadToTheJournal() throws Exception {
    Path stderr = Files.createFile(directory.resolve("stderr"));
    Path other = Files.createFile(directory.resolve("other"));
    Path journal = Files.createDirectories(directory.resolve("systemd/journal/dev-log"));
    Path syslog = Files.createSymbolicLink(directory.resolve("log"), journal);
    List<String> stat = List.of("stat", "--printf=%d:%i", stderr.toString());
    String stream = ScriptCall.run(directory, Map.of(), stat).output();

    assertTrue(JournalStream.duplicatesSyslog(stream, stderr, syslog));
    assertFalse(JournalStream.duplicatesSyslog("", stderr, syslog));
    assertFalse(JournalStream.duplicatesSyslog(stream, other, syslog));
    assertFalse(JournalStream.duplicatesSyslog(stream, stderr, other));
    assertFalse(JournalStream.duplicatesSyslog(stream, stderr, directory.resolve("missing")));
  }
}
