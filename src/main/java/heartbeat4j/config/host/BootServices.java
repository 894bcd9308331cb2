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
    private static final Pattern DEPENDENCIES =
            Pattern.compile(".*/(.+)\\.(wants|requires|upholds)");
    private static final Pattern BOOT_TARGET =
            Pattern.compile(
                    "(default|graphical|multi-user|basic|sysinit|local-fs|remote-fs|swap|sockets"
                            + "|timers|paths)\\.target");

    private final HostFacts host;
    private final SystemdUnits units;

    /** For each enabled unit, the directory that enables it. */
    private final Map<String, String> wanted = new HashMap<>();

    private final Map<String, String> linked = new HashMap<>();

    /** For each unit, the units that have a link to it; used if systemd cannot be queried. */
    private final Map<String, List<String>> linkedBy = new HashMap<>();

    public BootServices(HostFacts host) {
        this.host = host;
        this.units = new SystemdUnits(host);
        for (String folder : host.filesIn(SystemdUnits.LOCAL)) {
            if (folder.endsWith(".wants") || folder.endsWith(".requires")) {
                names(folder).forEach(name -> wanted.put(name, folder));
            }
        }
        readLinks(SystemdUnits.LOCAL);
        readLinks("/run/systemd/generator");
        for (int level = 2; level <= 5; level++) {
            for (String folder : List.of("/etc/rc" + level + ".d", "/etc/rc.d/rc" + level + ".d")) {
                names(folder).stream()
                        .map(START_LINK::matcher)
                        .filter(link -> link.matches())
                        .forEach(link -> linked.put(link.group(1), folder));
            }
        }
    }

    private void readLinks(String directory) {
        for (String path : host.filesIn(directory)) {
            Matcher dependencies = DEPENDENCIES.matcher(path);
            if (dependencies.matches()) {
                for (String name : names(path)) {
                    linkedBy.computeIfAbsent(name, _ -> new ArrayList<>())
                            .add(dependencies.group(1));
                }
            }
        }
    }

    private List<String> names(String folder) {
        return host.filesIn(folder).stream()
                .map(path -> path.substring(path.lastIndexOf('/') + 1))
                .toList();
    }

    /** The warning for a service or unit that starts at boot; empty if it does not. */
    public Optional<String> finding(String service) {
        String unit = SystemdUnits.withType(service);
        if (units.masked(unit)) {
            return Optional.empty();
        }
        Optional<String> directory = enablingDirectory(service, unit);
        if (directory.isPresent()) {
            return Optional.of(finding(service, directory.get(), disable(service)));
        }
        if (!units.installed(unit)) {
            return Optional.empty();
        }
        return chainTo(units.resolve(unit), new HashSet<>())
                .filter(chain -> chain.size() > 1)
                .map(chain -> finding(service, String.join(" > ", chain), remedy(chain)));
    }

    private static String finding(String service, String cause, String remedy) {
        return "%s is also started at boot (%s); on every node, %s"
                .formatted(ConfigText.quoted(service), cause, remedy);
    }

    private Optional<String> enablingDirectory(String service, String unit) {
        // systemd uses runlevel links only if it has no unit of that name.
        boolean links = !units.systemdRuns() || !units.installed(unit);
        return Optional.ofNullable(wanted.get(unit))
                .or(() -> Optional.ofNullable(wanted.get(units.resolve(unit))))
                .or(() -> Optional.ofNullable(links ? linked.get(service) : null));
    }

    /** The units from a boot target to this one, each of which starts the next. */
    private Optional<List<String>> chainTo(String unit, Set<String> visited) {
        if (BOOT_TARGET.matcher(unit).matches()) {
            return Optional.of(List.of(unit));
        }
        if (!visited.add(unit) || units.masked(unit)) {
            return Optional.empty();
        }
        for (String starter : host.unitStarters(unit).orElseGet(() -> startersOnDisk(unit))) {
            Optional<List<String>> found = chainTo(starter, visited);
            if (found.isPresent()) {
                List<String> chain = new ArrayList<>(found.get());
                chain.add(unit);
                return Optional.of(chain);
            }
        }
        return Optional.empty();
    }

    /** By default, a trigger activates the unit of its own name. */
    private List<String> startersOnDisk(String unit) {
        List<String> starters = new ArrayList<>(linkedBy.getOrDefault(unit, List.of()));
        String stem = unit.substring(0, unit.lastIndexOf('.') + 1);
        if (unit.endsWith(".service")) {
            starters.addAll(List.of(stem + "socket", stem + "timer", stem + "path"));
        } else if (unit.endsWith(".mount")) {
            starters.add(stem + "automount");
        }
        return starters;
    }

    private String remedy(List<String> chain) {
        String first = chain.get(1);
        if (wanted.containsKey(first)) {
            return disable(first);
        }
        return first.matches(".*\\.(mount|automount|swap)")
                ? "set noauto, without x-systemd.automount, for %s in /etc/fstab".formatted(first)
                : "remove one of these dependencies";
    }

    private static String disable(String service) {
        return "run \"systemctl disable %s\"".formatted(ConfigText.visible(service));
    }
}
