package heartbeat4j.balancer.dataplane;

import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.VirtualService;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Sets the sysctls that forwarding needs, and restores them. The original values are saved in a
 * file, so that a restarted daemon can restore them too.
 */
public final class ForwardingSysctls {
  public static final Path PROC_SYS = Path.of("/proc/sys");

  /** For IPv4 and IPv6. */
  static final List<String> FORWARDING =
      List.of("net/ipv4/ip_forward", "net/ipv6/conf/all/forwarding");

  private final Path file;
  private final Path sysctls;
  private final Consumer<String> log;

  public ForwardingSysctls(Path file, Consumer<String> log) {
    this(file, PROC_SYS, log);
  }

  public ForwardingSysctls(Path file, Path sysctls, Consumer<String> log) {
    this.file = file;
    this.sysctls = sysctls;
    this.log = log;
  }

  /** The sysctl values that these services need. */
  public static Map<String, String> requiredValues(DirectorFile services) {
    Map<String, String> wanted = new LinkedHashMap<>();
    for (VirtualService service : services.services()) {
      wanted.put(forwardingSysctl(service.virtual()), "1");
    }
    // Lets conntrack pick up connections that began on the other load balancer.
    wanted.put("net/netfilter/nf_conntrack_tcp_loose", "1");
    wanted.put("net/netfilter/nf_conntrack_tcp_be_liberal", "1");
    return wanted;
  }

  /** The sysctl that enables forwarding for a service's address family. */
  public static String forwardingSysctl(ServiceAddress service) {
    return FORWARDING.get(service.v6() ? 1 : 0);
  }

  public void enforceAndLogFailures(Map<String, String> wanted) {
    enforce(wanted).forEach(log);
  }

  /** Like {@link #enforceAndLogFailures}, but returns the failures instead of logging them. */
  public List<String> enforce(Map<String, String> wanted) {
    List<String> failures = new ArrayList<>();
    Map<String, String> originals = readOriginals();
    wanted.forEach((name, value) -> {
      try {
        String current = read(name);
        if (!current.equals(value)) {
          originals.putIfAbsent(name, current);
          saveOriginals(originals);
          Files.writeString(sysctls.resolve(name), value);
          log.accept("set sysctl %s to %s (was %s)".formatted(name, value, current));
        }
      } catch (IOException e) {
        failures.add("cannot set sysctl %s to %s: %s".formatted(name, value, e));
      }
    });
    return failures;
  }

  boolean isOff(String name) {
    try {
      return read(name).equals("0");
    } catch (IOException _) {
      return false;
    }
  }

  /** The sysctls that this daemon or an earlier one has changed, and not restored. */
  Set<String> changedNames() {
    return readOriginals().keySet();
  }

  /** Leaves it to the other instance to restore a sysctl. */
  void handOver(String name, ForwardingSysctls other) {
    Map<String, String> originals = readOriginals();
    if (originals.containsKey(name)) {
      Map<String, String> received = other.readOriginals();
      received.put(name, originals.remove(name));
      try {
        other.saveOriginals(received);
        saveOriginals(originals);
      } catch (IOException e) {
        log.accept("cannot record the original value of sysctl %s: %s".formatted(name, e));
      }
    }
  }

  /** Files.readString starts with a one-byte read, after which a numeric sysctl reports EOF. */
  private String read(String name) throws IOException {
    try (BufferedReader value = Files.newBufferedReader(sysctls.resolve(name))) {
      return Objects.requireNonNullElse(value.readLine(), "").strip();
    }
  }

  public void restore() {
    readOriginals()
        .forEach((name, value) -> {
          try {
            Files.writeString(sysctls.resolve(name), value);
            log.accept("restored sysctl %s to %s".formatted(name, value));
          } catch (IOException e) {
            log.accept("cannot restore sysctl %s: %s".formatted(name, e));
          }
        });
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      log.accept("cannot remove " + file + ": " + e);
    }
  }

  private void saveOriginals(Map<String, String> originals) throws IOException {
    List<String> lines =
        originals.entrySet().stream().map(e -> e.getKey() + "=" + e.getValue()).toList();
    Files.write(file, lines);
  }

  private Map<String, String> readOriginals() {
    Map<String, String> originals = new LinkedHashMap<>();
    try {
      if (Files.exists(file)) {
        for (String line : Files.readAllLines(file)) {
          String[] parts = line.split("=", 2);
          if (parts.length == 2) {
            originals.put(parts[0], parts[1]);
          }
        }
      }
    } catch (IOException e) {
      log.accept("cannot read " + file + ": " + e);
    }
    return originals;
  }
}
