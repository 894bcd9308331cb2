package heartbeat4j.linux.state;

import heartbeat4j.linux.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.Consumer;

/** A state file of text lines, which the daemon can do without if it is missing or damaged. */
record LineFile(Path path, Consumer<String> errors) {
  /** Empty if the file is missing; another failure is also reported, with the remedy. */
  List<String> read(String remedy) {
    makePrivate();
    try {
      return new String(Files.readAllBytes(path), StandardCharsets.UTF_8).lines().toList();
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (IOException e) {
      errors.accept("cannot read %s: %s; %s".formatted(path, e.getMessage(), remedy));
      return List.of();
    }
  }

  /** Release 4.5.0 lets every user read the file, which may not be replaced for a long time. */
  private void makePrivate() {
    try {
      if (Files.isRegularFile(path)) {
        Files.setPosixFilePermissions(
            path, PosixFilePermissions.fromString(DurableFile.PRIVATE_MODE));
      }
    } catch (IOException _) {
      // The next write reports a file system that is read-only.
    }
  }

  /** Reports the line at that index of the result of {@link #read}. */
  void reportDamaged(int index, String remedy) {
    errors.accept("%s:%d: damaged line ignored; %s".formatted(path, index + 1, remedy));
  }

  /** See {@link DurableFile#replace}. A checksum in the text may depend on a password. */
  void replace(String text) throws IOException {
    DurableFile.replace(path, text.getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE_MODE);
  }

  void reportFailedWrite(IOException failure) {
    errors.accept(DurableFile.describeFailure(path, failure));
  }
}
