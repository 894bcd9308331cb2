package heartbeat4j.config.host;

import heartbeat4j.config.model.HostFacts;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the systemd unit of a resource that has no script. */
public final class SystemdUnits {
  static final String LOCAL_DIRECTORY = "/etc/systemd/system";
  private static final String SERVICE = ".service";

  /** In systemd's order of precedence. */
  private static final List<String> DIRECTORIES =
      List.of(
          LOCAL_DIRECTORY,
          "/run/systemd/system",
          "/run/systemd/generator",
          "/usr/local/lib/systemd/system",
          "/usr/lib/systemd/system",
          "/lib/systemd/system");

  private static final Pattern NAME = Pattern.compile("[\\w:.\\\\][\\w:.\\\\@-]*");
  private static final Pattern ESCAPED = Pattern.compile("^\\.|[^\\w:./]");
  private static final Pattern TYPED =
      Pattern.compile(".+\\.(service|socket|mount|automount|swap|target|timer|path)");

  private final HostFacts host;

  public SystemdUnits(HostFacts host) {
    this.host = host;
  }

  /** A name with a unit type always means that unit; a bare name only if the service exists. */
  public Optional<String> unitOf(Resource resource) {
    String name = resource.script();
    if (!resource.arguments().isEmpty() || !NAME.matcher(name).matches()) {
      return Optional.empty();
    }
    return Optional.of(withUnitSuffix(name)).filter(unit -> unit.equals(name) || isInstalled(unit));
  }

  /** The mount unit of a directory, as {@code systemd-escape --path} names it. */
  public static String mountUnitName(String directory) {
    String path = directory.replaceAll("/+", "/").replaceAll("^/|/$", "");
    return ESCAPED
            .matcher(path)
            .replaceAll(it -> "\\\\x%02x".formatted((int) it.group().charAt(0)))
            .replace('/', '-')
        + ".mount";
  }

  public static String withUnitSuffix(String name) {
    return TYPED.matcher(name).matches() ? name : name + SERVICE;
  }

  public boolean isSystemdRunning() {
    return host.directoryEntry("/run/systemd/system").isPresent();
  }

  boolean isInstalled(String unit) {
    return unitFile(unit).isPresent();
  }

  boolean isMasked(String unit) {
    return unitFile(unit).filter(it -> it.target().equals("/dev/null")).isPresent();
  }

  /** The name that an alias links to; otherwise the name itself. */
  String resolveAlias(String unit) {
    return unitFile(unit)
        .map(it -> it.target().substring(it.target().lastIndexOf('/') + 1))
        .filter(target -> TYPED.matcher(target).matches() && !target.contains("@."))
        .orElse(unit);
  }

  private Optional<HostFacts.Entry> unitFile(String unit) {
    return unitPath(unit).flatMap(host::directoryEntry);
  }

  /** The unit's own file, or else that of its template. */
  Optional<String> unitPath(String unit) {
    return Stream.of(unit, unit.replaceFirst("@.*\\.", "@."))
        .distinct()
        .flatMap(name -> DIRECTORIES.stream().map(directory -> directory + "/" + name))
        .filter(path -> host.directoryEntry(path).isPresent())
        .findFirst();
  }
}
