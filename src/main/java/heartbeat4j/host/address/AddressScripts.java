package heartbeat4j.host.address;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Substitutes the bundled address scripts for those of Heartbeat's package or of an earlier
 * release. Heartbeat's take the same arguments, but know of no lease: with them an address would
 * stay on a host whose daemon has died. A script that an operator has written or changed is his,
 * and runs.
 *
 * @param ours the folder of scripts that came with this program
 */
public record AddressScripts(Optional<Path> ours) {
    /**
     * What Heartbeat 3 brings, and what the first release of this program brought: upgrades leave
     * it.
     */
    private static final Map<String, Set<String>> FORMER =
            Map.of(
                    "IPaddr",
                    Set.of(
                            "b73e49f1084a2eec848f8d34f508b15f0d10f968810525da134689aadcb74f48",
                            "755d7c89e64fdf10d729832983e5cb3bbe967e87c9810ba67e5e8ebfe3bffcc7"),
                    "IPaddr2",
                    Set.of(
                            "584902abda1b4320d3085d532b1c16141423dacff9415be3998aab4a631c58eb",
                            "aa0d2fd292364470708ce013aa3471092ff1b65065edc05cb75a901c7662cc60"),
                    "IPv6addr",
                    Set.of(
                            "8456d06206b995e6cfd5082da995ffcd7b01b712ccb1c8b79a6ed577fd7a772a",
                            "dc3c4763770476ed563119ac820e7be5b7e8e98a3a1dfa82df31362f9e7f1f65"));

    private static final Map<String, String> SHIPPED =
            FORMER.keySet().stream()
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    name -> name,
                                    name -> ScriptFingerprint.shipped(name).fingerprint()));

    /** All that there are. */
    public static List<String> names() {
        return FORMER.keySet().stream().sorted().toList();
    }

    /** Those that came with the program that runs, where it is installed at all. */
    public static AddressScripts installed() {
        return new AddressScripts(
                Optional.ofNullable(System.getProperty("heartbeat.home"))
                        .map(home -> Path.of(home, "etc", "ha.d", "resource.d")));
    }

    /** The script to run where that one was found. */
    public Path inPlaceOf(Path found) {
        Set<String> former = FORMER.getOrDefault(found.getFileName().toString(), Set.of());
        return ours.filter(_ -> !former.isEmpty())
                .map(folder -> folder.resolve(found.getFileName()))
                .filter(Files::isExecutable)
                .filter(_ -> former.contains(ScriptFingerprint.of(found).fingerprint()))
                .orElse(found);
    }

    /**
     * Whether a script does for an address what it did when it came with this program: then the
     * daemon may do the same by itself. That goes for those beside it too, to which it hands over.
     */
    public static boolean asShipped(Path script, boolean v6) {
        String name = script.getFileName().toString();
        Set<String> names = new TreeSet<>(Set.of(name));
        if (name.equals("IPaddr")) {
            names.add("IPaddr2");
        }
        if (v6) {
            names.add("IPv6addr");
        }
        return names.stream().allMatch(each -> asShipped(script.resolveSibling(each)));
    }

    private static boolean asShipped(Path script) {
        String shipped = SHIPPED.getOrDefault(script.getFileName().toString(), "");
        return !shipped.isEmpty()
                && Files.isExecutable(script)
                && shipped.equals(ScriptFingerprint.of(script).fingerprint());
    }
}
