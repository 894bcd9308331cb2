package heartbeat4j.balancer.config;

import heartbeat4j.balancer.config.DirectorDirective.Scope;
import heartbeat4j.balancer.config.FileLayout.Entry;
import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.syntax.Typography;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits ldirectord.cf into sections and validates each line on its own. */
final class SectionParser {
  private static final Pattern SETTING = Pattern.compile("(?s)(\\w+)\\s*=\\s*(.*)");
  private static final Pattern TITLE =
      Pattern.compile(
          "(?s)((?:\\[[0-9A-Fa-f:.]+\\]|[A-Za-z0-9._+-]+):[A-Za-z0-9_-]+"
              + "|\\d+)(?=[\\s#]|$)(.*)");
  private static final Set<String> FAMILY_SPECIFIC_DIRECTIVES =
      Set.of("real", "real6", "fallback", "fallback6");
  private static final Pattern COMMENT_IN_VALUE = Pattern.compile("(?:^|\\s)#");
  private static final Pattern DNS_SERVICE = Pattern.compile("(?s).*:(53|domain)");

  /** The settings whose text may have typographic punctuation, such as that of a web page. */
  private static final Pattern FREE_TEXT =
      Pattern.compile("(?:comment|servicename)\\s*=|(?:receive|emailalertfrom)\\s*=\\s*\".*\"");

  private static final String INDENT = "    ";

  final Section globals = new Section(1, false, "");
  final List<Section> services = new ArrayList<>();

  private final Problems problems;
  private final HostResolver host;
  private final DirectiveValues values;

  /** The sections of each service, by address and protocol or by firewall mark. */
  private final Map<String, List<Section>> definitions = new HashMap<>();

  /** Comments that belong to what follows them. */
  private final List<Entry> comments = new ArrayList<>();

  /** The service that is being read. */
  private Optional<Section> currentService = Optional.empty();

  /**
   * False if the virtual line of the current service is invalid; its other lines are still
   * validated.
   */
  private boolean currentServiceValid = true;

  private SectionParser(Problems problems, HostResolver host) {
    this.problems = problems;
    this.host = host;
    this.values = new DirectiveValues(problems, host);
  }

  static SectionParser parse(String text, Problems problems, HostResolver host) {
    SectionParser sections = new SectionParser(problems, host);
    String[] lines = text.split("\n", -1);
    int count = lines[lines.length - 1].isEmpty() ? lines.length - 1 : lines.length;
    for (int i = 0; i < count; i++) {
      String line = lines[i];
      sections.parseLine(i + 1, line.endsWith("\r") ? line.substring(0, line.length() - 1) : line);
    }
    sections.endService();
    sections.globals.entries.addAll(sections.comments);
    return sections;
  }

  FileLayout layout() {
    return new FileLayout(
        globals.entries,
        services.stream().map(s -> new FileLayout.Service(s.head, s.entries)).toList());
  }

  private void parseLine(int number, String raw) {
    String text = raw.replace("\t", INDENT).stripTrailing();
    String content = text.stripLeading();
    warnOfOddCharacter(number, content);
    if (content.startsWith("#")) {
      boolean inside = currentService.isPresent() && text.startsWith(" ");
      (inside ? currentService.get().entries : comments).add(Entry.comment(content));
    } else if (content.isEmpty()) {
      // Skip a line of only whitespace, which ldirectord rejects as an unknown directive.
      if (raw.isEmpty()) {
        endService();
        comments.add(Entry.comment(""));
      }
    } else if (text.startsWith(" ")) {
      parseIndentedLine(number, text, content);
    } else {
      endService();
      parseTopLevelLine(number, content);
    }
  }

  private void warnOfOddCharacter(int line, String content) {
    int hash = content.indexOf('#');
    String code = hash < 0 ? content : content.substring(0, hash);
    Optional<String> finding =
        FREE_TEXT.matcher(code).lookingAt()
            ? Typography.describeInvisibleCharacter(code)
            : Typography.describeOddCharacter(code);
    finding.ifPresent(it -> problems.at(line).warn("%s", it));
  }

  private void endService() {
    currentService.filter(_ -> currentServiceValid).ifPresent(this::addService);
    currentService = Optional.empty();
  }

  private void addService(Section service) {
    services.add(service);
    String name = serviceName(service);
    List<Section> earlier = definitions.computeIfAbsent(name, _ -> new ArrayList<>());
    Optional<Section> before = earlier.stream().filter(service::sharesNodeWith).findFirst();
    if (before.isPresent()) {
      boolean limited = !service.nodes().isEmpty() || !before.get().nodes().isEmpty();
      problems
          .at(service.line)
          .error(
              "service %s is already defined on line %d%s",
              name, before.get().line, limited ? "; give each definition its own nodes" : "");
    }
    earlier.add(service);
  }

  /** Whether this section, or another one for the same service, applies to the node. */
  boolean isDefinedFor(Section service, String node) {
    return definitions.get(serviceName(service)).stream().anyMatch(it -> it.appliesTo(node));
  }

  private static String serviceName(Section service) {
    return service.isFirewallMark()
        ? "mark " + service.title + (service.v6 ? " (IPv6)" : "")
        : service.title + " " + protocolOrDefault(service);
  }

  /** Returns the service's protocol; the default is UDP for DNS and TCP otherwise. */
  static String protocolOrDefault(Section service) {
    boolean isDns = DNS_SERVICE.matcher(service.title).matches();
    return service.directiveValue("protocol").orElse(isDns ? "udp" : "tcp");
  }

  private void parseIndentedLine(int line, String text, String content) {
    if (currentService.isEmpty()) {
      problems
          .at(line)
          .error(
              "\"%s\" is indented but belongs to no service: an empty line ends a"
                  + " service; remove the one above, or the indentation",
              content);
    } else if (!text.startsWith(INDENT)) {
      problems.at(line).error("indent the line with a tab or at least four spaces");
      currentService.get().invalidServers |= content.startsWith("real");
    } else {
      comments.stream()
          .filter(c -> !c.equals(Entry.comment("")))
          .forEach(currentService.get().entries::add);
      comments.clear();
      int hash = content.indexOf('#');
      String plain = hash < 0 ? content : content.substring(0, hash).stripTrailing();
      if (hash >= 0 && plain.chars().filter(c -> c == '"').count() % 2 == 1) {
        problems
            .at(line)
            .error(
                "# begins a comment even inside quotation marks; use \\x23 in a"
                    + " regular expression, or %%23 in a URL");
        return;
      }
      if (hash == plain.length() && !plain.endsWith("\"")) {
        problems
            .at(line)
            .warn(
                "# starts a comment even inside a word, so the rest of the line is ignored; put a"
                    + " space before a comment, and use a value without #");
      }
      parseSetting(
          new Line(line, plain, hash < 0 ? Optional.empty() : Optional.of(content.substring(hash))),
          Scope.SERVICE,
          currentService.get());
    }
  }

  /** A line without its indentation and comment. */
  private record Line(int number, String text, Optional<String> comment) {}

  private void parseTopLevelLine(int line, String content) {
    Matcher setting = SETTING.matcher(content);
    if (setting.matches() && Set.of("virtual", "virtual6").contains(setting.group(1))) {
      beginService(line, setting.group(1), setting.group(2));
      return;
    }
    globals.entries.addAll(comments);
    comments.clear();
    if (content.equals("supervised")) {
      problems.at(line).note("supervised without a value is deprecated; use supervised = yes");
      globals.put(content, new Setting(line, "yes"));
      globals.entries.add(Entry.of(content, "yes"));
    } else {
      parseSetting(new Line(line, content, Optional.empty()), Scope.GLOBAL, globals);
    }
  }

  private void beginService(int line, String directive, String value) {
    boolean v6 = directive.endsWith("6");
    Matcher title = TITLE.matcher(value);
    currentServiceValid = title.matches() && (v6 || !value.startsWith("["));
    if (!title.matches()) {
      problems
          .at(line)
          .error(
              "expected %s or the number of a firewall mark, found \"%s\"",
              v6 ? "[ADDRESS]:PORT" : "ADDRESS:PORT", value);
    } else if (!currentServiceValid) {
      problems.at(line).error("use virtual6 for an IPv6 address");
    } else if (!title.group(2).replaceFirst("(?s)#.*", "").isBlank()) {
      problems.at(line).warn("ignoring \"%s\"", title.group(2).strip());
    }
    Section section =
        new Section(
            line, v6 || value.startsWith("["), currentServiceValid ? title.group(1) : "?:0");
    section.head.addAll(comments);
    comments.clear();
    section.head.add(Entry.of(directive, section.title));
    currentService = Optional.of(section);
  }

  private void parseSetting(Line line, Scope scope, Section section) {
    Matcher setting = SETTING.matcher(line.text());
    if (!setting.matches()) {
      problems.at(line.number()).error("expected NAME = VALUE, found \"%s\"", line.text());
      return;
    }
    String name = setting.group(1);
    if (scope == Scope.SERVICE
        && FAMILY_SPECIFIC_DIRECTIVES.contains(name)
        && name.endsWith("6") != section.v6) {
      String expected = name.replace("6", "") + (section.v6 ? "6" : "");
      problems
          .at(line.number())
          .error("use %s: the service is %s", expected, familyName(section.v6));
      section.invalidServers |= name.startsWith("real");
      return;
    }
    if (scope == Scope.SERVICE && name.startsWith("real")) {
      parseRealServer(line, name, setting.group(2), section);
      return;
    }
    DirectorDirective directive = DirectorDirective.ALL.get(name);
    if (directive == null || !directive.isAllowedIn(scope)) {
      reportUnknownDirective(line.number(), name, scope);
      return;
    }
    values
        .parse(directive, line.number(), setting.group(2), section)
        .ifPresent(parsed -> {
          storeSetting(directive, parsed, section);
          if (COMMENT_IN_VALUE.matcher(parsed.text()).find() && !setting.group(2).endsWith("\"")) {
            problems.at(line.number()).warn(DirectiveValues.GLOBAL_COMMENT, name);
          }
          String written = directive.formatValue(parsed.text(), setting.group(2));
          section.entries.add(new Entry(name, written, line.comment()));
        });
  }

  private void parseRealServer(Line line, String name, String value, Section section) {
    Optional<ServerLine> server =
        ServerLine.parse(new Setting(line.number(), value), section, problems, host);
    section.invalidServers |= server.isEmpty();
    server.ifPresent(parsed -> {
      section.servers.add(parsed);
      section.entries.add(new Entry(name, parsed.canonicalText(), line.comment()));
    });
  }

  static String familyName(boolean v6) {
    return v6 ? "IPv6" : "IPv4";
  }

  private void storeSetting(DirectorDirective directive, Setting setting, Section section) {
    if (directive.name().equals("checkcount")) {
      problems
          .at(setting.line())
          .note("checkcount is deprecated and applies only to ping checks; use failurecount");
    }
    section
        .put(directive.name(), setting)
        .ifPresent(before ->
            problems
                .at(setting.line())
                .warn(
                    "%s is also set on line %d; this later value is used",
                    directive.name(), before.line()));
  }

  private void reportUnknownDirective(int line, String name, Scope scope) {
    boolean top = scope == Scope.GLOBAL;
    if (DirectorDirective.ALL.containsKey(name) || name.matches("real6?")) {
      problems
          .at(line)
          .error(
              top
                  ? "%s is a per-service directive; indent it below a virtual line"
                  : "%s is a global directive; move it to the top of the file, unindented",
              name);
      return;
    }
    String hint =
        switch (name) {
          case "timeout" -> "; use checktimeout or negotiatetimeout";
          case "connecttimeout" -> "; use negotiatetimeout";
          default -> host.didYouMean(name, DirectorDirective.namesAllowedIn(scope));
        };
    problems.at(line).error("unknown directive \"%s\"%s", name, hint);
  }
}
