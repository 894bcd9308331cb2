package heartbeat4j.balancer.ipvs;

import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.HelperProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** Reads and changes the IPVS state of this host with ipvsadm and /proc. */
public final class LinuxIpvs implements IpvsKernel {
  /** Enough for the largest file on a busy machine; then the process is killed. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Further error output is discarded. */
  private static final int ERROR_LINES_MAX = 3;

  private static final List<String> PROGRAM_DIRECTORIES =
      List.of("usr/sbin", "sbin", "usr/bin", "usr/local/sbin");

  private final Path root;
  private final Duration timeout;

  LinuxIpvs() {
    this(Path.of("/"), TIMEOUT);
  }

  /**
   * For tests.
   *
   * @param root the directory that contains proc, sys and the programs
   */
  LinuxIpvs(Path root, Duration timeout) {
    this.root = root;
    this.timeout = timeout;
  }

  /** The places where a program is looked for; the daemon's PATH may lack sbin. */
  public static Stream<String> candidateProgramPaths(String program) {
    return PROGRAM_DIRECTORIES.stream().map(directory -> "/" + directory + "/" + program);
  }

  @Override
  public void runIpvsadm(List<String> commands, Consumer<String> output) throws IOException {
    runProgram("ipvsadm", List.of("-R"), commands, output);
  }

  @Override
  public long serviceTableChecksum() throws IOException {
    CRC32 checksum = new CRC32();
    try (BufferedReader table = Files.newBufferedReader(root.resolve("proc/net/ip_vs"))) {
      for (String line = table.readLine(); line != null; line = table.readLine()) {
        String settings = line.startsWith("  ->") ? withoutCounters(line) : line;
        checksum.update(settings.getBytes(StandardCharsets.US_ASCII));
      }
    } catch (NoSuchFileException _) {
      // The module is not loaded; ipvsadm loads it.
      return -1;
    }
    return checksum.getValue();
  }

  /** Drops the last two columns, which count connections. */
  private static String withoutCounters(String line) {
    String rest = line.stripTrailing();
    for (int column = 0; column < 2; column++) {
      rest = rest.substring(0, Math.max(0, rest.lastIndexOf(' '))).stripTrailing();
    }
    return rest;
  }

  @Override
  public void loadFtpHelper() throws IOException {
    if (!Files.exists(root.resolve("sys/module/ip_vs_ftp"))) {
      runProgram("modprobe", List.of("ip_vs_ftp"), List.of(), _ -> {});
    }
  }

  @Override
  public List<Address> interfaceAddresses() throws IOException {
    List<Address> all = new ArrayList<>();
    for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
      if (!device.getName().equals("lo")) {
        for (InterfaceAddress it : device.getInterfaceAddresses()) {
          all.add(new Address(device.getName(), it.getAddress(), it.getNetworkPrefixLength()));
        }
      }
    }
    all.sort(Comparator.comparing(Address::device));
    return all;
  }

  @Override
  public int interfaceIndex(String device) throws IOException {
    NetworkInterface found = NetworkInterface.getByName(device);
    return found == null ? 0 : found.getIndex();
  }

  /** Any error output is a failure: ipvsadm's exit code only reflects the last command. */
  private void runProgram(
      String program, List<String> arguments, List<String> input, Consumer<String> output)
      throws IOException {
    List<String> command = new ArrayList<>(List.of(locateProgram(program)));
    command.addAll(arguments);
    String lines = input.stream().map(line -> line + "\n").collect(Collectors.joining());
    HelperProcess.Result result =
        HelperProcess.of(command)
            .withInput(ByteText.toBytes(lines))
            .forEachLine(output)
            .run(timeout);
    String errors =
        result
            .errors()
            .lines()
            .filter(line -> !line.isBlank())
            .distinct()
            .limit(ERROR_LINES_MAX)
            .collect(Collectors.joining("; "));
    if (!errors.isEmpty() || !result.succeeded()) {
      String cause = errors.isEmpty() ? "exit code " + result.exitCode() : errors;
      throw new IOException(program + ": " + cause);
    }
  }

  private String locateProgram(String program) throws IOException {
    return PROGRAM_DIRECTORIES.stream()
        .map(directory -> root.resolve(directory).resolve(program))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new IOException(program + " is not installed"))
        .toString();
  }
}
