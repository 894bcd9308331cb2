package heartbeat4j.linux.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line of a mount table. Each character of its texts stands for one byte.
 *
 * @param deviceNumber MAJOR:MINOR; the major number is 0 without a block device, and for btrfs
 * @param options those of the mount, then those of its file system, separated by commas
 * @param peers the peer groups of its parent, through which an unmount propagates, as in "shared:1
 *     master:2"; empty if the parent is private, or is a mount of the same device that it covers
 */
public record Mount(
    String deviceNumber,
    String directory,
    String type,
    String source,
    String options,
    String peers) {
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-3][0-7]{2})");

  /** The mounts of this process's namespace, in the order in which they were made. */
  public static List<Mount> readOwnTable() throws IOException {
    return readTable(Path.of("/proc/self"));
  }

  static List<Mount> readTable(Path process) throws IOException {
    return parseTable(Files.readString(process.resolve("mountinfo"), ISO_8859_1));
  }

  /** Uses no regular expression, because the tables of all namespaces are read every 2 s. */
  static List<Mount> parseTable(String mountinfo) {
    Map<String, List<String>> byId = new LinkedHashMap<>();
    for (String line : mountinfo.split("\n", -1)) {
      List<String> fields = Arrays.asList(line.split(" ", -1));
      if (fields.indexOf("-") >= 6 && fields.indexOf("-") + 3 < fields.size()) {
        byId.put(fields.getFirst(), fields);
      }
    }
    // The table of a process under chroot lacks the parent of its root.
    return byId.values().stream().map(it -> of(it, byId.getOrDefault(it.get(1), it))).toList();
  }

  /** The fields are ID PARENT DEVICE ROOT DIRECTORY OPTIONS PEERS... - TYPE SOURCE OPTIONS. */
  private static Mount of(List<String> fields, List<String> parent) {
    boolean covers = !parent.equals(fields) && parent.get(4).equals(fields.get(4));
    List<String> last = fields.subList(fields.indexOf("-") + 1, fields.size());
    return new Mount(
        fields.get(2),
        unescape(fields.get(4)),
        last.get(0),
        unescape(last.get(1)),
        fields.get(5) + "," + String.join(" ", last.subList(2, last.size())),
        covers && parent.get(2).equals(fields.get(2))
            ? ""
            : String.join(" ", parent.subList(6, parent.indexOf("-"))));
  }

  public boolean hasOption(String name) {
    return ("," + options + ",").contains("," + name + ",");
  }

  /** Whether an unmount of the original propagates to this mount of another namespace. */
  boolean follows(Mount original) {
    return directory.endsWith(original.directory)
        && (peers.contains("master:") || (!peers.isEmpty() && peers.equals(original.peers)));
  }

  private static String unescape(String field) {
    if (field.indexOf('\\') < 0) {
      return field;
    }
    return ESCAPE
        .matcher(field)
        .replaceAll(
            it -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(it.group(1), 8))));
  }
}
