package heartbeat4j.config.host;

import heartbeat4j.config.model.HostFacts;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds the services that this host starts at boot, through systemd or runlevel links. */
public final class BootServices {
    private static final Pattern START_LINK = Pattern.compile("S\\d\\d(.+)");

    private final HostFacts host;
    private final SystemdUnits units;

    /** For each enabled unit, the directory that enables it. */
    private final Map<String, String> wanted = new HashMap<>();

    private final Map<String, String> linked = new HashMap<>();

    public BootServices(HostFacts host) {
        this.host = host;
        this.units = new SystemdUnits(host);
        for (String folder : host.filesIn(SystemdUnits.LOCAL)) {
            if (folder.endsWith(".wants") || folder.endsWith(".requires")) {
                names(folder).forEach(name -> wanted.put(name, folder));
            }
        }
        for (int level = 2; level <= 5; level++) {
            for (String folder : List.of("/etc/rc" + level + ".d", "/etc/rc.d/rc" + level + ".d")) {
                names(folder).stream()
                        .map(START_LINK::matcher)
                        .filter(link -> link.matches())
                        .forEach(link -> linked.put(link.group(1), folder));
            }
        }
    }

    private List<String> names(String folder) {
        return host.filesIn(folder).stream()
                .map(path -> path.substring(path.lastIndexOf('/') + 1))
                .toList();
    }

    /** The directory that enables the service or unit at boot; empty if none does. */
    public Optional<String> starting(String service) {
        String unit = SystemdUnits.withType(service);
        if (units.masked(unit)) {
            return Optional.empty();
        }
        // systemd uses runlevel links only if it has no unit of that name.
        boolean links = !units.systemdRuns() || !units.installed(unit);
        return Optional.ofNullable(wanted.get(unit))
                .or(() -> Optional.ofNullable(wanted.get(units.resolve(unit))))
                .or(() -> Optional.ofNullable(links ? linked.get(service) : null));
    }
}
