package heartbeat4j.vm;

import static heartbeat4j.vm.VmLab.DAVE;
import static heartbeat4j.vm.VmLab.control;
import static heartbeat4j.vm.VmLab.run;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The kernel's NFS client on dave, which writes numbered lines to one open and locked file. */
final class NfsWriter implements AutoCloseable {
  private static final String EXPORT = "/srv/nfs/export";

  private final String name;
  private final Path acknowledgements;
  private final Path errors;
  private final Process process;

  /** Mounts the export, and begins to write to a new file with this name. */
  NfsWriter(String name, String mountOptions) throws IOException {
    this.name = name;
    this.acknowledgements = VmLab.DIRECTORY.resolve(name + ".acknowledged");
    this.errors = VmLab.DIRECTORY.resolve(name + ".errors");
    control("put", DAVE, "test/lab/nfs-writer.py");
    run(DAVE, "mount -m -o %s 198.51.100.100:%s /mnt/%s".formatted(mountOptions, EXPORT, name));
    String writer = "exec python3 nfs-writer.py /mnt/%s/%s".formatted(name, name);
    this.process =
        new ProcessBuilder(VmLab.command("run", DAVE, writer))
            .redirectOutput(acknowledgements.toFile())
            .redirectError(errors.toFile())
            .start();
  }

  /** Fails if the client has seen an error. */
  int acknowledgedCount() {
    assertTrue(process.isAlive(), () -> name + " has ended: " + readLines(errors));
    return readLines(acknowledgements).size();
  }

  /** The acknowledged lines that the server's file lacks; it is read without the client's cache. */
  List<String> lostLines(String server) {
    List<String> expected = readLines(acknowledgements);
    Set<String> stored =
        run(server, "cat " + EXPORT + "/" + name).lines().collect(Collectors.toSet());
    return expected.stream().filter(line -> !stored.contains(line)).toList();
  }

  private static List<String> readLines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String toString() {
    return name;
  }

  @Override
  public void close() {
    process.destroy();
  }
}
