package heartbeat4j.live.keepalived;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Generates a keepalived.conf with included files, for a host alice with the interfaces eth0 to
 * eth2. It has unusual values and notations, and the errors that people make.
 */
final class RandomKeepalivedFiles {
  static final String MAIN = "keepalived.conf";

  /** The name of an included file that must be made executable. */
  static final String EXECUTABLE = "executable.conf";

  private final Random random;

  /** One choice in this many is an error. */
  private final int errorOdds;

  private final Map<String, String> files = new LinkedHashMap<>();
  private int definitions;

  /**
   * Allows the two kinds of comment that keepalived reads differently for global_defs. The import
   * reports both, but does not imitate that.
   */
  private boolean withoutGlobalDefs;

  private RandomKeepalivedFiles(Random random) {
    this.random = random;
    this.errorOdds = VrrpSetup.pick(random, List.of(3, 6, 20));
  }

  /** Returns the texts by their relative paths. */
  static Map<String, String> draw(Random random) {
    RandomKeepalivedFiles generator = new RandomKeepalivedFiles(random);
    generator.files.put(MAIN, generator.mainFile());
    return generator.files;
  }

  private String mainFile() {
    List<String> blocks = new ArrayList<>();
    repeat(blocks, 3, () -> script(any("s1", "s2", "s3")));
    repeat(blocks, 2, this::fileOrProcess);
    for (int i = 1, count = random.nextInt(1, 4); i <= count; i++) {
      blocks.add(instance(i));
    }
    if (oneIn(4)) {
      Collections.shuffle(blocks, random);
    }
    List<String> others = new ArrayList<>();
    repeat(others, 2, this::syncGroup);
    repeat(others, 1, this::globalDefs);
    repeat(others, 1, this::otherBlock);
    others.forEach(it -> blocks.add(random.nextInt(blocks.size() + 1), it));
    withoutGlobalDefs = others.stream().noneMatch(it -> it.startsWith("global_defs"));
    List<String> lines = new ArrayList<>(String.join("\n", blocks).lines().toList());
    while (isError()) {
      damage(lines);
    }
    lines.replaceAll(line -> oneIn(8) ? disguise(line) : line);
    while (oneIn(3)) {
      moveToIncludedFiles(lines);
    }
    return String.join(oneIn(20) ? "\r\n" : "\n", lines) + any("\n", "");
  }

  private String globalDefs() {
    return block(
        "global_defs",
        maybe("script_user " + any("root", "nobody")),
        rarely("vrrp_strict"),
        rarely("vrrp_version " + word("2 3", "4 3x")),
        rarely("vrrp_down_timer_adverts " + word("2 5", "0 101")),
        rarely(block("notification_email", "ops@example.org")),
        maybe("router_id " + word("lb1", "it's a{b")));
  }

  private String otherBlock() {
    return any(
        block(
            "virtual_server 198.51.100.99 80",
            "protocol TCP",
            block("real_server 198.51.100.98 80", block("TCP_CHECK", "retry 2"))),
        block("vrrp_instanse W", "interface eth0", "priority 7"),
        block("track_process p1", "process sleep"),
        block("unknown", script("s1")),
        "priority 9");
  }

  private String script(String name) {
    return block(
        "vrrp_script " + name,
        isError() && oneIn(3) ? "" : "script " + command(),
        maybe("interval " + word("1 2 60", "0 2s 1.5 -1 x 5000")),
        rarely("timeout " + word("1 9", "0 3s 0.5")),
        maybe("weight " + weight()),
        rarely("weight " + weight()),
        rarely("rise " + word("1 3", "0 2x -1")),
        rarely("fall " + word("1 3", "0 2x x")),
        rarely("user " + any("root", "nobody")));
  }

  private String command() {
    String argument =
        any(
            "plain",
            "--key=a$b1",
            "$HOME",
            "'a  b'",
            "\\\"a b\\\"",
            "a\\\\ b",
            "''",
            "*.conf",
            "~",
            "| wc -l",
            ">/dev/null 2>&1",
            "a;b",
            "`id`",
            "$(id -u)",
            "a=1&b=2 &",
            "{a,b}",
            "${UNSET}",
            "a\\x41\\102",
            "a\\tb",
            "it\\\\'s",
            "a!b");
    String program = any("/bin/echo", "echo");
    return isError()
        ? any(
            program + " master",
            program + " -n x",
            "\"" + program + " it's\"",
            "\"" + program + "\" standby",
            "\u201c" + program + "\u201d")
        : any(
            program,
            "'" + program + " single quoted'",
            "\"" + program + " " + argument + "\"",
            "\"" + program + " first " + argument + "\"");
  }

  private String fileOrProcess() {
    return oneIn(2)
        ? block(
            any("track_file ", "vrrp_track_file ") + any("f1", "f2"),
            "file /run/none" + random.nextInt(100),
            rarely("file /run/other"),
            maybe("weight " + any("0", "1", "-1", weight())),
            rarely("weight " + weight()))
        : block(
            "vrrp_track_process " + any("p1", "p2"),
            "process none" + random.nextInt(100),
            rarely("process other"),
            rarely("quorum " + word("1 2", "0 3x")),
            maybe("weight " + weight()),
            rarely("weight " + weight()));
  }

  private String weight() {
    return word("0 2 5 -5 -20 253 -253", "254 -254 -255 300 +7 5x x")
        + (oneIn(8) ? any(" reverse", " noreverse", " backwards") : "");
  }

  private String syncGroup() {
    List<String> lines = new ArrayList<>();
    lines.add(block("group", any("V1", "V1 V2", "V2"), maybe(any("V2", "V3", "V9"))));
    lines.add(isError() && oneIn(3) ? block("group", "V3") : "");
    lines.add(rarely(any("sync_group_tracking_weight", "global_tracking", "nopreempt")));
    repeat(lines, 2, this::trackList);
    repeat(lines, 1, this::notification);
    return block("vrrp_sync_group " + any("G1", "G2"), lines.toArray(String[]::new));
  }

  private String instance(int number) {
    List<String> lines = new ArrayList<>();
    lines.add("interface " + any("eth0", "eth0", "\"eth1\"", "eth0 eth1"));
    lines.add("virtual_router_id " + number);
    lines.add(block("virtual_ipaddress", "198.51.100.10" + number, maybe(address())));
    repeat(lines, 2, () -> "state " + word("MASTER BACKUP", "master SLAVE"));
    repeat(lines, 2, () -> "priority " + word("1 2 100 252 254 255", "0 256 300 99x -1"));
    repeat(lines, 3, this::trackList);
    repeat(lines, 2, this::notification);
    repeat(lines, 6, this::instanceSetting);
    if (oneIn(2)) {
      Collections.shuffle(lines, random);
    }
    String name = isError() && oneIn(4) ? any("V1", "V4 extra") : "V" + number;
    return block("vrrp_instance " + name, lines.toArray(String[]::new));
  }

  private String instanceSetting() {
    return any(
        "nopreempt",
        any("nopreempt", "preempt", "nopreempt off", "no_preempt"),
        "preempt_delay " + word("0 5 0.5 1000", "1001 5s -1 x"),
        "advert_int " + word("1 2 0.5 .25 1.555 50", "0 1s 256 1,5 1.5s"),
        "version " + word("2 3", "1 3.0"),
        "down_timer_adverts " + word("2 4", "0 101"),
        "virtual_router_id " + any("0", "256", "7x"),
        any("dont_track_primary", "dont_track_interface", "strict_mode off"),
        "unicast_src_ip " + word("198.51.100.4 198.51.100.4/24", "alice"),
        block("unicast_peer", peer(), maybe(peer())),
        block(
            "authentication",
            "auth_type " + word("PASS AH", "NONE"),
            "auth_pass " + word("secret", "it's a#b \"a}b\" $x a\"b")),
        block("virtual_ipaddress", address(), maybe(address())),
        block("virtual_ipaddress_excluded", address(), maybe("2001:db8::7/64")),
        block("virtual_routes", "203.0.113.0/24 dev " + any("eth0", "eth2", "eth2 no_track")),
        isError() ? any(script("s3"), block("options", "x"), "track_script s1") : "");
  }

  private String peer() {
    return word("198.51.100.5 198.51.100.6 198.51.100.7/24", "bob 198.51.100.06")
        + (oneIn(5) ? any(" 198.51.100.8", " min_ttl 1") : "");
  }

  private String address() {
    int host = random.nextInt(110, 250);
    if (oneIn(6)) {
      return any(
              "~SEQ(N, 3)",
              "~SEQ(N, 7, 5)",
              "~SEQ(N,1,3,9)",
              "~SEQ(N, 1, -1, 3)",
              "~SEQx(N, 8, 10)",
              "~LST(N, 4, 6)",
              "~LST({N, M}, {4, 1}, {5})")
          + " 198.51.100.2${N}/24";
    }
    return (isError() && oneIn(2) ? any("192.0.2.300", "vip", "2001:db8::9") : "192.0.2." + host)
        + word("/24 /32 /28", "/33 /255.255.255.0 /24, /-1")
        + (isError()
            ? any(" eth1", " dev", " dev eth1 dev eth2", " brd x", " label a-long-label-name")
            : any("", " dev eth1", " dev eth2 no_track", " dev eth1 label eth1:1"));
  }

  private String trackList() {
    String[] names =
        any(
                "script s1 s2 s3",
                "script s1 s2",
                "interface eth0 eth1 eth2",
                "file f1 f2",
                "process p1 p2")
            .split(" ");
    List<String> lines = new ArrayList<>();
    for (int i = random.nextInt(1, 3); i > 0; i--) {
      lines.add(
          names[random.nextInt(1, names.length)]
              + (isError()
                  ? any(" weight", " wieght 5", " " + names[1])
                  : any("", " weight " + weight())));
    }
    return block("track_" + names[0], lines.toArray(String[]::new));
  }

  private String notification() {
    return any(
            "notify",
            "notify_master",
            "notify_master",
            "notify_backup",
            "notify_fault",
            "notify_stop")
        + " "
        + command()
        + (oneIn(5) ? any(" root", " nobody", " \\", " it's") : "");
  }

  /** Makes an error in the structure. */
  private void damage(List<String> lines) {
    int at = random.nextInt(lines.size() - 1);
    switch (random.nextInt(7)) {
      case 0 -> lines.add(at, any("}", "{"));
      case 1 -> lines.set(at, lines.get(at).replace("{", ""));
      case 2 -> Collections.swap(lines, at, at + 1);
      case 3 -> lines.add(at, lines.get(at));
      case 4 -> lines.set(at, lines.get(at) + " " + lines.remove(at + 1));
      case 5 -> lines.set(lines.size() - 1, any("", "} }"));
      default -> {
        int brace = lines.subList(at, lines.size()).indexOf("}");
        lines.remove(at + Math.max(0, brace));
      }
    }
  }

  /** Writes a line in another way, which may change its meaning. */
  private String disguise(String line) {
    String name = "D" + definitions++;
    int space = line.indexOf(' ') + 1;
    return any(
        line + any(" # remark", "! it's \"quoted\"", withoutGlobalDefs ? " \\# remark" : "", "\t"),
        "# " + "x".repeat(random.nextInt(1015, 1030)) + "\n" + line,
        "@alice " + line,
        "@^bob\t" + line,
        "@bob priority 3\n@^alice }\n" + line,
        "$%s=%s\n%s${%s}".formatted(name, line.substring(space), line.substring(0, space), name),
        "$%s= \\\n# remark \\\n%s \\\n%s\n$%s"
            .formatted(name, line, any("", withoutGlobalDefs ? "# end" : ""), name),
        isError() ? any("\u00a0", "@ALICE ", "@alice @alice ", "$UNSET ") + line : line);
  }

  /** Replaces some lines with an include, whose wildcard also meets files that do not count. */
  private void moveToIncludedFiles(List<String> lines) {
    int from = random.nextInt(lines.size());
    List<String> moved = lines.subList(from, random.nextInt(from, lines.size()) + 1);
    String directory = "part" + files.size();
    int half = moved.size() / 2;
    files.put(directory + "/b.conf", includedText(moved.subList(0, half)));
    files.put(directory + "/c.conf", includedText(moved.subList(half, moved.size())));
    files.put(directory + "/.hidden.conf", "priority 11\n}\n");
    files.put(directory + "/" + EXECUTABLE, "priority 12\n}\n");
    moved.clear();
    moved.add(
        "include "
            + (isError() && oneIn(3)
                    ? any("\"%s/*.conf\"", "%s/{c,b}.conf")
                    : any("%s/*.conf", "%s/{b,c}.conf", "./%s/[a-c].con?"))
                .formatted(directory));
  }

  /** A pattern is relative to the directory of the file that has it. */
  private static String includedText(List<String> lines) {
    return String.join("\n", lines).replace("include ", "include ../") + "\n";
  }

  private String block(String title, String... lines) {
    List<String> body = List.of(lines).stream().filter(it -> !it.isEmpty()).toList();
    if (body.size() == 1 && !body.getFirst().startsWith("~") && oneIn(4)) {
      return title + " { " + body.getFirst() + " }";
    }
    return title + any(" {", " {", "{", "\n{") + "\n" + String.join("\n", body) + "\n}";
  }

  private void repeat(List<String> lines, int max, Supplier<String> line) {
    for (int i = random.nextInt(max + 1); i > 0; i--) {
      lines.add(line.get());
    }
  }

  /** Picks one of the words of either text. */
  private String word(String valid, String invalid) {
    return any((isError() ? invalid : valid).split(" "));
  }

  private String maybe(String line) {
    return oneIn(2) ? line : "";
  }

  private String rarely(String line) {
    return oneIn(5) ? line : "";
  }

  private String any(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private boolean isError() {
    return oneIn(errorOdds);
  }

  private boolean oneIn(int odds) {
    return random.nextInt(odds) == 0;
  }
}
