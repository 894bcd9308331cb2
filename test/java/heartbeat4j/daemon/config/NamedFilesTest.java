package heartbeat4j.daemon.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which scripts of ha.cf are copied with it. */
class NamedFilesTest {
  @Test
  void scriptOfAMonitorIsFound(@TempDir Path directory) throws IOException {
    for (String name : List.of("check-db", "check-web", "unused")) {
      Files.writeString(directory.resolve(name), "#!/bin/sh\n");
    }
    Files.writeString(
        directory.resolve("ha.cf"),
        """
        monitor db interval=2s command="DIR/check-db -q" fall=3
        monitor web command=DIR/check-web
        #monitor mail command=DIR/unused
        """
            .replace("DIR", directory.toString()));

    assertEquals(
        List.of("check-db", "check-web"), NamedFiles.find(directory, List.of(), _ -> false));
  }
}
