package heartbeat4j.linux.address;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recognises unmodified address scripts, and substitutes the bundled ones for those without lease
 * support. Heartbeat 3's scripts take the same arguments, but would leave the address on a host
 * whose daemon has died. A script that an operator has written or modified always runs.
 *
 * @param bundled the directory of the bundled scripts
 */
public record AddressScripts(Optional<Path> bundled) {
  /** The file that the bundled IPaddr2 and IPv6addr source. */
  static final String FUNCTIONS = "address-functions.sh";

  /** Fingerprints of the scripts of Heartbeat 3 and of release 18442bc, which upgrades may keep. */
  private static final Map<String, Set<String>> SUPERSEDED =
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

  /**
   * Fingerprints of the scripts of release 8a47d4b, which behave like the bundled ones but source
   * no file. They are not substituted, because that would bypass a modified script next to them to
   * which they delegate.
   */
  private static final Map<String, String> SELF_CONTAINED =
      Map.of(
          "IPaddr", "d19f198aef6bfc35931cee0ea284a2ecbe6e57d42c10bc9a4a802116ae5991e7",
          "IPaddr2", "aa387bc2ed55d31dd0a5073bc977b66366b9a057e630301161ae7420f2d20a8c",
          "IPv6addr", "a6a90c1a1cc044dee269f8e6acca33e6796e27db2706a41ad61c7f2febd454d0");

  /** Fingerprints of files of release e0c9c8b8 that have changed since; they are unmodified too. */
  private static final Map<String, String> FORMER =
      Map.of(
          FUNCTIONS,
          "1876c6af7f3ee0ed289c3baf304c82c8f8b9876ef1ef206c724480515e0a0696",
          "IPv6addr",
          "c05443d83e73e48e450aaa6f6b6ff40679c7d99d7337171eca4012d9f2973cec");

  private static final Map<String, String> SHIPPED =
      Stream.concat(SUPERSEDED.keySet().stream(), Stream.of(FUNCTIONS))
          .collect(
              Collectors.toUnmodifiableMap(
                  name -> name, name -> ScriptFingerprint.ofBundled(name).fingerprint()));

  /** Returns the names of the address scripts. */
  public static List<String> names() {
    return SUPERSEDED.keySet().stream().sorted().toList();
  }

  /** Returns the scripts of the running installation, if there is one. */
  public static AddressScripts installed() {
    return new AddressScripts(
        Optional.ofNullable(System.getProperty("heartbeat.home"))
            .map(home -> Path.of(home, "etc", "ha.d", "resource.d")));
  }

  /** Returns the script to run in place of the one that was found. */
  public Path bundledIfSuperseded(Path found) {
    Set<String> former = SUPERSEDED.getOrDefault(found.getFileName().toString(), Set.of());
    return bundled
        .filter(_ -> !former.isEmpty())
        .map(directory -> directory.resolve(found.getFileName()))
        .filter(Files::isExecutable)
        .filter(_ -> former.contains(ScriptFingerprint.of(found).fingerprint()))
        .orElse(found);
  }

  /**
   * Returns whether the built-in implementation may replace a script: it is unmodified, and so are
   * the scripts to which it delegates and the functions that they source.
   */
  public static boolean isAsShipped(Path script, boolean v6) {
    return installed().isUnmodified(script, v6);
  }

  boolean isUnmodified(Path script, boolean v6) {
    String name = script.getFileName().toString();
    Set<String> names = new TreeSet<>(Set.of(name));
    if (name.equals("IPaddr")) {
      names.add("IPaddr2");
    }
    if (v6) {
      names.add("IPv6addr");
    }
    return names.stream().allMatch(each -> isUnmodified(script.resolveSibling(each)));
  }

  private boolean isUnmodified(Path script) {
    String name = script.getFileName().toString();
    if (!SUPERSEDED.containsKey(name) || !Files.isExecutable(script)) {
      return false;
    }
    if (ScriptFingerprint.of(script).fingerprint().equals(SELF_CONTAINED.get(name))) {
      return true;
    }
    return isBundledOrFormer(script, name)
        && (name.equals("IPaddr")
            || sourcedFunctionsFile(script)
                .filter(file -> isBundledOrFormer(file, FUNCTIONS))
                .isPresent());
  }

  private static boolean isBundledOrFormer(Path file, String name) {
    String fingerprint = ScriptFingerprint.of(file).fingerprint();
    return !fingerprint.isEmpty()
        && (fingerprint.equals(SHIPPED.get(name)) || fingerprint.equals(FORMER.get(name)));
  }

  /** Finds the file that a bundled script sources, in the same order as the script does. */
  private Optional<Path> sourcedFunctionsFile(Path script) {
    try {
      return Optional.of(script.toRealPath().resolveSibling(FUNCTIONS))
          .filter(Files::exists)
          .or(() -> bundled.map(directory -> directory.resolve(FUNCTIONS)));
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
