package heartbeat4j.linux.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
  private static final Pattern LINE =
      Pattern.compile(
          "([^ ]+) ([^ ]+) ([^ ]+) [^ ]+ ([^ ]+) ([^ ]+)(.*?) - ([^ ]+) ([^ ]*) (.*)",
          Pattern.DOTALL);
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-3][0-7]{2})");

  /** The mounts of this process's namespace, in the order in which they were made. */
  public static List<Mount> readOwnTable() throws IOException {
    return readTable(Path.of("/proc/self"));
  }

  static List<Mount> readTable(Path process) throws IOException {
    return parseTable(Files.readString(process.resolve("mountinfo"), ISO_8859_1));
  }

  static List<Mount> parseTable(String mountinfo) {
    Map<String, Matcher> byId = new LinkedHashMap<>();
    for (String line : mountinfo.split("\n", -1)) {
      Matcher fields = LINE.matcher(line);
      if (fields.matches()) {
        byId.put(fields.group(1), fields);
      }
    }
    // The table of a process under chroot lacks the parent of its root.
    return byId.values().stream().map(it -> of(it, byId.getOrDefault(it.group(2), it))).toList();
  }

  private static Mount of(Matcher fields, Matcher parent) {
    boolean covers = !parent.equals(fields) && parent.group(4).equals(fields.group(4));
    return new Mount(
        fields.group(3),
        unescape(fields.group(4)),
        fields.group(7),
        unescape(fields.group(8)),
        fields.group(5) + "," + fields.group(9),
        covers && parent.group(3).equals(fields.group(3)) ? "" : parent.group(6).strip());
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
    return ESCAPE
        .matcher(field)
        .replaceAll(
            it -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(it.group(1), 8))));
  }
}
