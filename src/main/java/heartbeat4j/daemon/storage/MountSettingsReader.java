package heartbeat4j.daemon.storage;

import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.storage.BlockDevice;
import heartbeat4j.protocol.model.resource.Resource;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the settings of a {@code Filesystem}, of its OCF agent or of a mount unit, and the device
 * that they name. Its methods may block on a stalled disk.
 */
final class MountSettingsReader {
  private static final Duration PROGRAM_TIMEOUT = Duration.ofSeconds(5);

  private static final String FILESYSTEM = "Filesystem";
  private static final Pattern UNIT = Pattern.compile("(.+)\\.(auto)?mount");
  private static final Pattern UNIT_SETTING = Pattern.compile("\\s*(\\w+)\\s*=\\s*(.*?)\\s*");
  private static final Pattern UNIT_ESCAPE = Pattern.compile("\\\\x(\\p{XDigit}{2})");

  /** Evaluates a parameter file with the variables that the script OCF gives it. */
  private static final String PRINT_PARAMETERS =
      """
      type=Filesystem instance=$1 provider=heartbeat action=status
      OCF_RESOURCE_TYPE=$type OCF_RESOURCE_INSTANCE=$1
      . "$HA_DIR/conf/OCF/$type/$1" >/dev/null
      printf '%s\\0' "${device:-$OCF_RESKEY_device}" "${directory:-$OCF_RESKEY_directory}" \\
          "${fstype:-$OCF_RESKEY_fstype}" "${options:-$OCF_RESKEY_options}"
      """;

  private final Map<String, String> environment;

  /** Runs its programs with the environment of resource scripts. */
  MountSettingsReader(Map<String, String> environment) {
    this.environment = environment;
  }

  static boolean isMount(Resource resource) {
    return resource.script().equals(FILESYSTEM)
        || namesAgent(resource)
        || UNIT.matcher(resource.script()).matches();
  }

  private static boolean namesAgent(Resource resource) {
    List<String> arguments = resource.arguments();
    return resource.script().equals("OCF")
        && arguments.size() >= 2
        && arguments.get(arguments.size() - 2).equals(FILESYSTEM);
  }

  /**
   * The settings, with the directory spelled as in the mount table. Empty if they cannot be read,
   * and for network, cluster and memory file systems.
   */
  Optional<MountSettings> read(Resource resource) {
    return readAsWritten(resource)
        .filter(it -> it.isBind() || (!MountSettings.isClusterType(it.type()) && mayNameDevice(it)))
        .map(MountSettingsReader::resolveDirectory);
  }

  /** As {@link #read}, for all kinds of file systems. */
  Optional<MountSettings> readAnyType(Resource resource) {
    return readAsWritten(resource).map(MountSettingsReader::resolveDirectory);
  }

  private static MountSettings resolveDirectory(MountSettings settings) {
    return new MountSettings(
        settings.source(), resolve(settings.directory()), settings.type(), settings.options());
  }

  private Optional<MountSettings> readAsWritten(Resource resource) {
    Matcher unit = UNIT.matcher(resource.script());
    if (unit.matches()) {
      // While a unit is active, "show" reports the mount table, which does not reveal a bind mount.
      return run("systemctl", "cat", "--", unit.group(1) + ".mount")
          .map(text -> parseUnit(unit.group(1), text));
    }
    Optional<List<String>> values =
        namesAgent(resource)
            ? run("/bin/sh", "-c", PRINT_PARAMETERS, "sh", resource.arguments().getLast())
                .map(it -> Arrays.asList(it.split("\0")))
            : Optional.of(resource.arguments());
    return values
        .filter(it -> it.size() >= 2 && it.get(1).startsWith("/"))
        .map(it -> new MountSettings(it.get(0), it.get(1), at(it, 2), at(it, 3)));
  }

  /** The last assignment counts, so a drop-in overrides the unit's file. */
  static MountSettings parseUnit(String name, String text) {
    Map<String, String> values = new HashMap<>();
    text.lines()
        .map(UNIT_SETTING::matcher)
        .filter(Matcher::matches)
        .forEach(it -> values.put(it.group(1), it.group(2)));
    String directory =
        UNIT_ESCAPE
            .matcher("/" + name.replace('-', '/'))
            .replaceAll(it ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(it.group(1), 16))));
    return new MountSettings(
        values.getOrDefault("What", ""),
        directory,
        values.getOrDefault("Type", ""),
        values.getOrDefault("Options", ""));
  }

  private static String at(List<String> values, int index) {
    return index < values.size() ? values.get(index) : "";
  }

  private static String resolve(String directory) {
    try {
      return ByteText.of(ByteText.toPath(directory).toRealPath());
    } catch (IOException _) {
      return ByteText.of(ByteText.toPath(directory).normalize());
    }
  }

  /** Whether the source may be a device or an image here, and is not a directory or a share. */
  private static boolean mayNameDevice(MountSettings settings) {
    String source = settings.source();
    return settings.tag().isPresent()
        || BlockDevice.at(source).isPresent()
        || (source.startsWith("/") && Files.isRegularFile(ByteText.toPath(source)));
  }

  /**
   * The device that a mount would use now.
   *
   * @param mayScan whether to read all devices if udev has no link for a tag
   */
  Optional<BlockDevice> findDevice(MountSettings settings, boolean mayScan) {
    if (settings.tag().isEmpty()) {
      return BlockDevice.at(settings.source());
    }
    MountSettings.Tag tag = settings.tag().get();
    Optional<BlockDevice> linked = BlockDevice.at(tag.link());
    return linked.isPresent() || !mayScan
        ? linked
        : run("findfs", tag.name() + "=" + tag.value()).flatMap(it -> BlockDevice.at(it.strip()));
  }

  private Optional<String> run(String... words) {
    // The shell searches the scripts' PATH; the JDK would search that of the daemon.
    String command = "exec " + ByteText.toShellWords(List.of(words));
    try {
      return Optional.of(
              HelperProcess.of(ByteText.toCommand(List.of("/bin/sh", "-c", command)))
                  .withEnvironment(environment)
                  .run(PROGRAM_TIMEOUT))
          .filter(HelperProcess.Result::succeeded)
          .map(HelperProcess.Result::output);
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
