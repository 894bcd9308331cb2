package heartbeat4j.config.host;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostFacts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the services that this host starts at boot, through systemd or runlevel links. */
public final class BootServices {
  private static final Pattern START_LINK = Pattern.compile("S\\d\\d(.+)");
  private static final Pattern DEPENDENCIES = Pattern.compile(".*/(.+)\\.(wants|requires|upholds)");
  private static final Pattern BOOT_TARGET =
      Pattern.compile(
          "(default|graphical|multi-user|basic|sysinit|local-fs|remote-fs|swap|sockets"
              + "|timers|paths)\\.target");

  private final HostFacts host;
  private final SystemdUnits units;

  /** For each enabled unit, the directory that enables it. */
  private final Map<String, String> enabledUnits = new HashMap<>();

  private final Map<String, String> runlevelLinks = new HashMap<>();

  /** For each unit, the units that have a link to it; used if systemd cannot be queried. */
  private final Map<String, List<String>> linkedBy = new HashMap<>();

  public BootServices(HostFacts host) {
    this.host = host;
    this.units = new SystemdUnits(host);
    for (String linkDirectory : host.filesIn(SystemdUnits.LOCAL_DIRECTORY)) {
      if (linkDirectory.endsWith(".wants") || linkDirectory.endsWith(".requires")) {
        fileNames(linkDirectory).forEach(name -> enabledUnits.put(name, linkDirectory));
      }
    }
    readDependencyLinks(SystemdUnits.LOCAL_DIRECTORY);
    readDependencyLinks("/run/systemd/generator");
    for (int level = 2; level <= 5; level++) {
      for (String linkDirectory :
          List.of("/etc/rc" + level + ".d", "/etc/rc.d/rc" + level + ".d")) {
        fileNames(linkDirectory).stream()
            .map(START_LINK::matcher)
            .filter(link -> link.matches())
            .forEach(link -> runlevelLinks.put(link.group(1), linkDirectory));
      }
    }
  }

  private void readDependencyLinks(String directory) {
    for (String path : host.filesIn(directory)) {
      Matcher dependencies = DEPENDENCIES.matcher(path);
      if (dependencies.matches()) {
        for (String name : fileNames(path)) {
          linkedBy.computeIfAbsent(name, _ -> new ArrayList<>()).add(dependencies.group(1));
        }
      }
    }
  }

  private List<String> fileNames(String linkDirectory) {
    return host.filesIn(linkDirectory).stream()
        .map(path -> path.substring(path.lastIndexOf('/') + 1))
        .toList();
  }

  /** The warning for a service or unit that starts at boot; empty if it does not. */
  public Optional<String> bootStartWarning(String service) {
    String unit = SystemdUnits.withUnitSuffix(service);
    if (units.isMasked(unit)) {
      return Optional.empty();
    }
    Optional<String> directory = enablingDirectory(service, unit);
    if (directory.isPresent()) {
      return Optional.of(formatWarning(service, directory.get(), disableHint(service)));
    }
    if (!units.isInstalled(unit)) {
      return Optional.empty();
    }
    return dependencyChainTo(units.resolveAlias(unit), new HashSet<>())
        .filter(chain -> chain.size() > 1)
        .map(chain -> formatWarning(service, String.join(" > ", chain), remedyForChain(chain)));
  }

  private static String formatWarning(String service, String cause, String remedy) {
    return "%s is also started at boot (%s); on every node, %s"
        .formatted(ConfigText.quoted(service), cause, remedy);
  }

  private Optional<String> enablingDirectory(String service, String unit) {
    // systemd uses runlevel links only if it has no unit of that name.
    boolean links = !units.isSystemdRunning() || !units.isInstalled(unit);
    return Optional.ofNullable(enabledUnits.get(unit))
        .or(() -> Optional.ofNullable(enabledUnits.get(units.resolveAlias(unit))))
        .or(() -> Optional.ofNullable(links ? runlevelLinks.get(service) : null));
  }

  /** The units from a boot target to this one, each of which starts the next. */
  private Optional<List<String>> dependencyChainTo(String unit, Set<String> visited) {
    if (BOOT_TARGET.matcher(unit).matches()) {
      return Optional.of(List.of(unit));
    }
    if (!visited.add(unit) || units.isMasked(unit)) {
      return Optional.empty();
    }
    for (String starter : host.activatingUnits(unit).orElseGet(() -> activatingUnitsOnDisk(unit))) {
      Optional<List<String>> found = dependencyChainTo(starter, visited);
      if (found.isPresent()) {
        List<String> chain = new ArrayList<>(found.get());
        chain.add(unit);
        return Optional.of(chain);
      }
    }
    return Optional.empty();
  }

  /**
   * The units that may start this one, according to the files: those that link to it, and the
   * socket, timer, path or automount unit of the same name.
   */
  private List<String> activatingUnitsOnDisk(String unit) {
    List<String> starters = new ArrayList<>(linkedBy.getOrDefault(unit, List.of()));
    String stem = unit.substring(0, unit.lastIndexOf('.') + 1);
    if (unit.endsWith(".service")) {
      starters.addAll(List.of(stem + "socket", stem + "timer", stem + "path"));
    } else if (unit.endsWith(".mount")) {
      starters.add(stem + "automount");
    }
    return starters;
  }

  private String remedyForChain(List<String> chain) {
    String first = chain.get(1);
    if (enabledUnits.containsKey(first)) {
      return disableHint(first);
    }
    return first.matches(".*\\.(mount|automount|swap)")
        ? "set noauto, without x-systemd.automount, for %s in /etc/fstab".formatted(first)
        : "remove one of these dependencies";
  }

  private static String disableHint(String service) {
    return "run \"systemctl disable %s\"".formatted(ConfigText.printable(service));
  }
}
