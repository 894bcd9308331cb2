package heartbeat4j.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ByteTextTest {
  /** The same word in Latin-1 and in UTF-8, and with what a URI or a shell would interpret. */
  @ParameterizedTest
  @ValueSource(strings = {"b\u00fcro", "b\u00c3\u00bcro", " \u00fc+%2f'$x\\n \u0081 "})
  void programFindsTheFileUnderTheSameBytes(String name, @TempDir Path directory)
      throws IOException {
    Path file = Files.createDirectory(ByteText.resolve(directory, name));
    List<String> command = List.of("ls", "-d", "--literal", directory + "/" + name);

    HelperProcess.Result result =
        HelperProcess.of(ByteText.toCommand(command)).run(Duration.ofMinutes(1));

    assertEquals(directory + "/" + name + "\n", result.output());
    assertEquals(directory + "/" + name, ByteText.of(file));
    assertEquals(name, ByteText.of(file.getFileName()));
    assertEquals(file, ByteText.toPath(directory + "//" + name + "/"));
    assertEquals("../" + name, ByteText.of(ByteText.toPath("../" + name)));
  }
}
