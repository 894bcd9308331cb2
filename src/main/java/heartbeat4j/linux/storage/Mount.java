package heartbeat4j.linux.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line of a mount table. Each character of its texts stands for one byte.
 *
 * @param deviceNumber MAJOR:MINOR; the major number is 0 without a block device, and for btrfs
 * @param options those of the mount, then those of its file system, separated by commas
 */
public record Mount(
    String deviceNumber, String directory, String type, String source, String options) {
  private static final Pattern LINE =
      Pattern.compile(
          "[^ ]+ [^ ]+ ([^ ]+) [^ ]+ ([^ ]+) ([^ ]+).*? - ([^ ]+) ([^ ]*) (.*)", Pattern.DOTALL);
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-3][0-7]{2})");

  /** The mounts of this process's namespace, in the order in which they were made. */
  public static List<Mount> readOwnTable() throws IOException {
    return readTable(Path.of("/proc/self"));
  }

  static List<Mount> readTable(Path process) throws IOException {
    return parseTable(Files.readString(process.resolve("mountinfo"), ISO_8859_1));
  }

  static List<Mount> parseTable(String mountinfo) {
    List<Mount> mounts = new ArrayList<>();
    for (String line : mountinfo.split("\n", -1)) {
      Matcher fields = LINE.matcher(line);
      if (fields.matches()) {
        mounts.add(
            new Mount(
                fields.group(1),
                unescape(fields.group(2)),
                fields.group(4),
                unescape(fields.group(5)),
                fields.group(3) + "," + fields.group(6)));
      }
    }
    return mounts;
  }

  public boolean hasOption(String name) {
    return ("," + options + ",").contains("," + name + ",");
  }

  private static String unescape(String field) {
    return ESCAPE
        .matcher(field)
        .replaceAll(
            it -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(it.group(1), 8))));
  }
}
