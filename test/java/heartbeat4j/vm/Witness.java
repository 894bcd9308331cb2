package heartbeat4j.vm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

/** The witness carol: a daemon on this machine, in the network namespace of the guests. */
final class Witness implements AutoCloseable {
  private static final Path DAEMON = Path.of("target/heartbeat/bin/heartbeat");

  private final Process process;

  /** Takes its configuration from alice, and keeps it and its state in the directory. */
  Witness(Path directory) throws IOException {
    copy("grep -Ev 'dopd|logfacility|logfile' /etc/ha.d/ha.cf", directory.resolve("ha.cf"));
    copy("cat /etc/ha.d/haresources", directory.resolve("haresources"));
    copy("cat /etc/ha.d/authkeys", directory.resolve("authkeys"));
    String script = "hostname carol && exec " + DAEMON + " -f";
    ProcessBuilder builder =
        new ProcessBuilder(VmLab.command("client", "unshare", "--uts", "sh", "-c", script))
            .redirectErrorStream(true)
            .redirectOutput(VmLab.DIRECTORY.resolve("carol.log").toFile());
    builder
        .environment()
        .putAll(
            Map.of(
                "HA_DIR", directory.toString(),
                "HA_RUN_DIR", directory.resolve("run").toString(),
                "HA_LIB_DIR", directory.resolve("lib").toString()));
    process = builder.start();
  }

  private static void copy(String command, Path file) throws IOException {
    Files.writeString(file, VmLab.run(VmLab.ALICE, command) + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
