package heartbeat4j.balancer.dataplane;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.balancer.model.DataPlaneKind;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.ForwardingMethod;
import heartbeat4j.linux.GuestBridges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds out on whose behalf this host forwards IP packets. Writing 1 to a sysctl that is 1 already
 * leaves no trace, so other users are recognised by the sysctl configuration and by their bridges.
 */
public final class HostRouting {
  /** Of two files with the same name, the one in the later directory counts; see sysctl.d(5). */
  private static final List<String> DIRECTORIES =
      List.of("lib", "usr/lib", "usr/local/lib", "run", "etc");

  private static final Pattern SETTING =
      Pattern.compile(
          "\\s*-?(net.ipv[46].(?:ip_forward|conf.[\\w./-]+.forwarding))\\s*=\\s*(\\d+).*");

  private static final Pattern INTERFACE_SETTING =
      Pattern.compile("net\\.ipv4\\.conf\\.(?!default\\.)(.{1,15})\\.forwarding");

  private final Path root;
  private final List<ForwardingSysctls> ofDataPlanes;

  /** The settings that a stopping daemon has left enabled for other users. */
  private final ForwardingSysctls retained;

  /**
   * What the load balancer must keep from being routed.
   *
   * @param sysctls the forwarding sysctls that would be off without the load balancer
   * @param exemptInterfaces other programs or the operator need the packets from these routed
   */
  public record Restriction(Set<String> sysctls, Set<String> exemptInterfaces) {}

  /**
   * @param root normally "/"
   * @param sysctlFile the file of the nftables data plane; the other state files are next to it
   */
  public HostRouting(Path root, Path sysctlFile, Consumer<String> log) {
    Path sysctls = root.resolve("proc/sys");
    this.root = root;
    this.ofDataPlanes =
        List.of(
            new ForwardingSysctls(sysctlFile, sysctls, log),
            new ForwardingSysctls(
                sysctlFile.resolveSibling("director.ipvs.forwarding"), sysctls, log));
    this.retained =
        new ForwardingSysctls(sysctlFile.resolveSibling("director.forwarding"), sysctls, log);
  }

  /** The forwarding sysctls that the data planes enable for these files. */
  public static Set<String> sysctlsNeededBy(Collection<DirectorFile> files) {
    return files.stream()
        .flatMap(file ->
            file.services().stream()
                .filter(it ->
                    file.dataPlane() == DataPlaneKind.NFTABLES
                        || it.usesForwardingMethod(ForwardingMethod.MASQ)))
        .map(it -> ForwardingSysctls.forwardingSysctl(it.virtual()))
        .collect(Collectors.toSet());
  }

  /** Covers the sysctls that a daemon has enabled, and the needed ones that are still off. */
  public Restriction restriction(Set<String> needed) {
    Set<String> sysctls = new TreeSet<>(needed);
    sysctls.removeIf(it -> !retained.isOff(it));
    sysctls.addAll(retained.changedNames());
    ofDataPlanes.forEach(it -> sysctls.addAll(it.changedNames()));
    sysctls.retainAll(ForwardingSysctls.FORWARDING);
    if (sysctls.isEmpty()) {
      return new Restriction(sysctls, Set.of());
    }
    Set<String> enabled = readEnabledSettings();
    sysctls.removeIf(it -> enabled.contains(it.replace('/', '.')));
    return new Restriction(sysctls, exemptInterfaces(enabled));
  }

  /** Keeps the removal of a data plane from disabling forwarding that others depend on. */
  public void retainIfUsedByOthers() {
    Set<String> enabled = readEnabledSettings();
    boolean shared = !exemptInterfaces(enabled).isEmpty();
    for (String sysctl : ForwardingSysctls.FORWARDING) {
      if (shared || enabled.contains(sysctl.replace('/', '.'))) {
        ofDataPlanes.forEach(it -> it.handOver(sysctl, retained));
      } else {
        retained.handOver(sysctl, ofDataPlanes.getLast());
      }
    }
  }

  private Set<String> exemptInterfaces(Set<String> enabledSettings) {
    Set<String> names = new TreeSet<>(list(root.resolve("proc/sys/net/ipv4/conf")));
    names.removeIf(it -> !GuestBridges.isOne(it));
    enabledSettings.stream()
        .map(INTERFACE_SETTING::matcher)
        .filter(Matcher::matches)
        .forEach(it -> names.add(it.group(1)));
    return names;
  }

  /** The forwarding settings that {@code sysctl --system} would enable, with dots. */
  private Set<String> readEnabledSettings() {
    Map<String, Path> byName = new TreeMap<>();
    for (String parent : DIRECTORIES) {
      Path directory = root.resolve(parent).resolve("sysctl.d");
      list(directory).stream()
          .filter(it -> it.matches("[!-~]+\\.conf"))
          .forEach(it -> byName.put(it, directory.resolve(it)));
    }
    List<Path> files = new ArrayList<>(byName.values());
    files.add(root.resolve("etc/sysctl.conf"));
    Set<String> enabled = new TreeSet<>();
    for (Path file : files) {
      for (String line : readLines(file)) {
        Matcher setting = SETTING.matcher(line);
        if (setting.matches()) {
          String name =
              setting.group(1).replace('/', '.').replace("4.conf.all.forwarding", "4.ip_forward");
          var _ = setting.group(2).equals("0") ? enabled.remove(name) : enabled.add(name);
        }
      }
    }
    return enabled;
  }

  private static List<String> list(Path directory) {
    return List.of(Objects.requireNonNullElse(directory.toFile().list(), new String[0]));
  }

  private static List<String> readLines(Path file) {
    try {
      return Files.readAllLines(file, ISO_8859_1);
    } catch (IOException _) {
      // As for sysctl, a file that cannot be read sets nothing.
      return List.of();
    }
  }
}
