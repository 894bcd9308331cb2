package heartbeat4j.live.keepalived;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.tools.migrate.syntax.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Starts keepalived in new namespaces, and reads the configuration that it dumps. */
final class KeepalivedDump {
  /**
   * The dump ends with the interfaces, so the script ends at the last one. That kills keepalived,
   * because the script is process 1 of its namespace.
   */
  private static final String SCRIPT =
      """
      ip -batch - <<EOF || exit
      link add eth0 up type veth peer name eth1
      link add eth2 up type veth peer name eth3
      link add last type bridge
      address add 198.51.100.5/24 dev eth0
      EOF
      { keepalived --vrrp -n -l -G -d -i alice -p "$1.pid" -r "$1.vrrp" -f "$1" 2>&1 & } |
          sed -E '/ Name = last$|Respawning|no configuration to run/q'
      """;

  private static final Pattern LINE =
      Pattern.compile("\\w+ \\w+ +\\d+ [\\d:]+ \\d+: ( *)(.*?)(?: = (.*?)| ?:)? ?");
  private static final Pattern TRACKING = Pattern.compile("(.*), weight (-?\\d+)( reverse)?");
  private static final Pattern ADDRESS =
      Pattern.compile("([^/ ]+)(?:/(\\d+))?.* dev (\\S+) scope \\S+(?: label (\\S+))?.*");

  /** The generated files have no gateways and no route types. */
  private static final Pattern ROUTE =
      Pattern.compile("prepend (\\S+)( dev \\S+)?(?: (?:proto|metric|no_track).*)?");

  private static final Pattern COMPLAINT = Pattern.compile("\\((?:(\\S+): )?Line (\\d+)\\) (.*)");

  /**
   * Messages that need no remark at their line: keepalived logs them for each line of an ignored
   * block, at its start, within a definition or an include, or for a valid setting.
   */
  private static final String NOT_ABOUT_ITS_LINE =
      "(Unknown keyword|Unexpected '|Extra '|Missing '|Unterminated quote"
          + "|Config\\w* file).*|.* (is deprecated|empty \\w+ block).*";

  /** Logged at the closing brace of a definition that keepalived discards. */
  private static final Pattern DISCARDED =
      Pattern.compile(
          "(?:No \\w+ set for \\w+ |Unable to set default user for vrrp script "
              + "|track process '(?=\\S+ process name not specified))(\\w+)");

  private static final String PATH = "/usr/sbin:/usr/bin:/sbin:/bin";
  private static final String NOBODY = "65534:";

  /** keepalived's mark for an interface that an instance uses, but does not track. */
  private static final String NOT_TRACKED = "255";

  /** An instance, sync group, script, file, process or interface, with its properties. */
  private record Entry(String type, String name, Map<String, List<String>> properties) {
    List<String> list(String prefix) {
      return properties.entrySet().stream()
          .filter(it -> it.getKey().startsWith(prefix))
          .flatMap(it -> it.getValue().stream())
          .toList();
    }

    String value(String key) {
      return properties.getOrDefault(key, List.of("")).getFirst();
    }
  }

  private final String log;
  private final List<Entry> entries = new ArrayList<>();

  private KeepalivedDump(String log) {
    this.log = log;
    List<String> values = new ArrayList<>();
    for (String line : log.lines().toList()) {
      Matcher parts = LINE.matcher(line);
      int depth = parts.matches() ? parts.group(1).length() : 0;
      if (depth == 1) {
        entries.add(new Entry(parts.group(2), parts.group(3), new LinkedHashMap<>()));
      } else if (depth == 3 && !entries.isEmpty()) {
        values = new ArrayList<>(Optional.ofNullable(parts.group(3)).stream().toList());
        entries.getLast().properties().put(parts.group(2), values);
      } else if (depth > 3) {
        values.add(line.substring(parts.start(2)));
      }
    }
  }

  static KeepalivedDump of(Path file) {
    List<String> command =
        List.of(
            "unshare", "--net", "--pid", "--kill-child", "sh", "-c", SCRIPT, "sh", file.toString());
    return new KeepalivedDump(
        Shell.run(Map.of("PATH", PATH), command, Await.GENEROUS).mustSucceed().text());
  }

  /** Whether keepalived has accepted the file and started at least one instance. */
  boolean runs() {
    return !ofType("VRRP Instance").isEmpty() && log.contains("Name = last");
  }

  /** What keepalived has logged about the file. */
  String messages() {
    return log.split("------<", 2)[0];
  }

  /** The first message about each line that is not among the reported ones, by FILE:LINE. */
  Map<String, String> unreportedComplaints(Path main, Set<String> reported) throws IOException {
    Map<String, String> complaints = new LinkedHashMap<>();
    Matcher complaint = COMPLAINT.matcher(messages());
    while (complaint.find()) {
      // An included file reaches the others through the directory of the main file.
      String name = Optional.ofNullable(complaint.group(1)).orElse(main.toString());
      Path file = main.resolveSibling(name.replace("../", ""));
      if (!complaint.group(3).matches(NOT_ABOUT_ITS_LINE)
          && !DISCARDED.matcher(complaint.group(3)).lookingAt()
          && !hasLongLine(file)) {
        int line = Integer.parseInt(complaint.group(2));
        String prefix = file.normalize() + ":";
        boolean maybeNext = complaint.group(1) == null && precedesUncountedLine(main, line);
        if (!reported.contains(prefix + line)
            && !(maybeNext && reported.contains(prefix + (line + 1)))) {
          complaints.putIfAbsent(prefix + line, complaint.group(3));
        }
      }
    }
    return complaints;
  }

  /**
   * The main process, whose messages have no file name, gives a last line without a line break the
   * number of the line before it.
   */
  private static boolean precedesUncountedLine(Path main, int line) throws IOException {
    String text = Files.readString(main);
    return !text.endsWith("\n") && text.lines().count() == line + 1;
  }

  /** The names of the scripts, files and processes whose definition keepalived has discarded. */
  List<String> discardedDefinitions() {
    return DISCARDED.matcher(messages()).results().map(it -> it.group(1)).toList();
  }

  /** keepalived counts the rest of a long line as another line, which shifts its numbers. */
  private static boolean hasLongLine(Path file) throws IOException {
    return Files.readAllLines(file).stream().anyMatch(it -> it.length() > 1000);
  }

  /** The settings that the import must preserve, one on each line. */
  Set<String> facts() {
    Set<String> facts = new TreeSet<>();
    for (Entry instance : ofType("VRRP Instance")) {
      instanceFacts(instance).forEach(it -> facts.add(instance.name() + ": " + it));
    }
    for (Entry group : ofType("VRRP Sync Group")) {
      notifications(group).forEach(it -> facts.add(group.name().split(",")[0] + ": " + it));
    }
    entries.forEach(entry -> addTracking(entry, facts));
    return facts;
  }

  private List<Entry> ofType(String type) {
    return entries.stream().filter(it -> it.type().equals(type)).toList();
  }

  private static List<String> instanceFacts(Entry instance) {
    List<String> facts = new ArrayList<>(notifications(instance));
    facts.add("interface " + instance.value("Interface"));
    facts.add("router " + instance.value("Virtual Router ID"));
    facts.add("priority " + instance.value("Priority"));
    facts.add("group " + instance.value("Sync group"));
    facts.add("preempts " + instance.value("Preempt").equals("enabled"));
    facts.add("delay " + millis(instance.value("Preempt delay")));
    facts.add("advert " + millis(instance.value("Advert interval")));
    facts.add("adverts " + instance.value("Down timer adverts"));
    List<String> routes = routes(instance).filter(it -> !isRejected(it)).toList();
    facts.add("routes " + routes.size());
    routes.forEach(it -> facts.add("route " + it));
    String source = instance.value("Using src_ip");
    // After an invalid source, keepalived uses the address of the interface, if it has one.
    if (source.contains("from configuration") && !source.matches("(198.51.100.5|.none.) .*")) {
      facts.add("source " + source.split(" ")[0]);
    }
    instance.list("Unicast Peer").forEach(it -> facts.add("peer " + expand(it.split(" ")[0])));
    instance.list("Virtual IP").forEach(it -> facts.add("address " + address(it)));
    return facts;
  }

  /** The routes, each as ADDRESS/LENGTH, followed by its interface if it has one. */
  private static Stream<String> routes(Entry instance) {
    return instance.list("Virtual Routes").stream().map(KeepalivedDump::route);
  }

  private static String route(String line) {
    Matcher parts = ROUTE.matcher(line);
    if (!parts.matches()) {
      throw new AssertionError("unknown form of route: " + line);
    }
    return withLength(parts.group(1)) + Optional.ofNullable(parts.group(2)).orElse("");
  }

  static String withLength(String prefix) {
    String[] parts = prefix.split("/");
    return expand(parts[0]) + "/" + (parts.length > 1 ? parts[1] : prefix.contains(":") ? 128 : 32);
  }

  /** The destination addresses of the routes that keepalived lists, but cannot add. */
  List<IpAddress> rejectedRoutes() {
    return ofType("VRRP Instance").stream()
        .flatMap(KeepalivedDump::routes)
        .filter(KeepalivedDump::isRejected)
        .map(it -> IpAddress.parse(it.split("/")[0]).orElseThrow())
        .toList();
  }

  /** The kernel needs an interface, and for IPv4 the address of a network. */
  private static boolean isRejected(String route) {
    if (!route.contains(" dev ")) {
      return true;
    }
    String[] parts = route.split("[/ ]");
    byte[] address = InetAddress.ofLiteral(parts[0]).getAddress();
    int hostBits = 32 - Integer.parseInt(parts[1]);
    return address.length == 4 && ByteBuffer.wrap(address).getInt() % (1L << hostBits) != 0;
  }

  private static long millis(String time) {
    int exponent = time.endsWith("milli-sec") ? 0 : 3;
    return Math.round(
        new BigDecimal("0" + time.split(" ")[0]).movePointRight(exponent).doubleValue());
  }

  private static String address(String line) {
    Matcher parts = ADDRESS.matcher(line);
    if (!parts.matches()) {
      throw new AssertionError("unknown form of address: " + line);
    }
    String prefix =
        Optional.ofNullable(parts.group(2)).orElse(parts.group(1).contains(":") ? "128" : "32");
    return "%s/%s/%s"
        .formatted(
            expand(parts.group(1)),
            prefix,
            Optional.ofNullable(parts.group(4)).orElse(parts.group(3)));
  }

  private static String expand(String address) {
    return IpAddress.parse(address).orElseThrow().text();
  }

  private static List<String> notifications(Entry entry) {
    List<String> facts = new ArrayList<>();
    Map.of(
            "Generic", "notify",
            "Master", "notify_master",
            "Backup", "notify_backup",
            "Fault", "notify_fault",
            "Stop", "notify_stop")
        .forEach((state, keyword) -> {
          for (String text : entry.list(state + " state transition script")) {
            String[] parts = text.split(", uid:gid ");
            facts.add(keyword + user(parts[1]) + " " + command(parts[0]));
          }
        });
    return facts;
  }

  private static String user(String ids) {
    return ids.startsWith(NOBODY) ? " user=nobody" : "";
  }

  private static String command(String quotedWords) {
    int end = quotedWords.indexOf('\'', 1);
    return "'" + resolve(quotedWords.substring(1, end)) + quotedWords.substring(end);
  }

  /** Finds a program as keepalived does, which resolves the links in its directory. */
  static String resolve(String program) {
    Optional<Path> file =
        Stream.of(PATH.split(":"))
            .map(directory -> Path.of(directory).resolve(program))
            .filter(Files::isRegularFile)
            .findFirst();
    try {
      return file.isEmpty()
          ? program
          : file.get().getParent().toRealPath() + "/" + file.get().getFileName();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The weights of an instance with priority 255 are listed, but never applied. */
  private void addTracking(Entry item, Set<String> facts) {
    for (String line : item.list("Tracking")) {
      Matcher parts = TRACKING.matcher(line);
      if (!parts.matches()) {
        throw new AssertionError("unknown form of reference: " + line);
      }
      boolean unused = item.type().equals("Name") && parts.group(2).equals(NOT_TRACKED);
      boolean owner = facts.contains(parts.group(1) + ": priority 255");
      if (!unused && (!owner || parts.group(2).equals("0"))) {
        facts.add(
            "%s: weight %s%s %s"
                .formatted(
                    parts.group(1),
                    parts.group(2),
                    parts.group(3) == null ? "" : " reverse",
                    describe(item)));
      }
    }
  }

  private static String describe(Entry item) {
    return switch (item.type()) {
      case "VRRP Script" ->
          "track_script %s interval=%s timeout=%s rise=%s fall=%s%s"
              .formatted(
                  command(item.value("Command")),
                  item.value("Interval").replace(" sec", "s"),
                  item.value("Timeout").replace(" sec", "s"),
                  item.value("Rise"),
                  item.value("Fall"),
                  user(item.value("Script uid:gid")));
      case "Track file" -> "track_file " + item.value("File");
      case "VRRP Track process" ->
          "track_process %s quorum=%s"
              .formatted(item.value("Process"), item.value("Min processes"));
      default -> "track_interface " + item.name();
    };
  }
}
