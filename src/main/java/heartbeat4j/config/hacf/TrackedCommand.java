package heartbeat4j.config.hacf;

import heartbeat4j.config.hacf.HealthDraft.Tracked;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Probe;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognises what the command of a {@code track_} check tests. In doubt it recognises nothing. */
final class TrackedCommand {
  private static final Pattern WORD = Pattern.compile("[^\\s\"'`;|&()<>$]+");

  /** Programs and actions that report whether a named service or process runs. */
  private static final List<String> PROCESS_TESTS =
      List.of("killall", "pidof", "pgrep", "pkill", "kill", "ps", "is-active", "status");

  private static final List<String> NETWORK_CLIENTS =
      List.of("curl", "wget", "nc", "ncat", "netcat", "check_http", "check_tcp");

  /** The other words in a name such as check_nginx.sh; check_nginx_config.sh tests a file. */
  private static final List<String> CHECK_WORDS =
      ConfigText.splitWords(
          "alive check chk health healthcheck is ok pl proc process procs py running"
              + " service sh status test up");

  private static final List<String> INTERPRETERS = List.of("sh", "bash", "python3", "perl");

  private static final Pattern LOCAL_HOST = Pattern.compile("localhost|127\\.0\\.0\\.1|\\[?::1]?");

  /** A URL, a host with an optional port and path, or a socket of bash. */
  private static final Pattern ENDPOINT =
      Pattern.compile(
          "(?<scheme>https?://|/dev/tcp/)?(?:[^/@]*@)?(?<host>\\[[^]]*]|[\\w.-]+)"
              + "(?:[:/](?<port>\\d+))?(?<path>/.*)?");

  private static final Pattern HOST_OPTION = Pattern.compile("(?:-h|--host=?|host=)(.*)");

  /** A suggested line has only words that cannot be secret, because the daemon logs it. */
  private static final Pattern PUBLIC_WORD =
      Pattern.compile("-[A-Za-z]{1,3}|--[a-z-]+|localhost|127\\.0\\.0\\.1|ping");

  private static final Pattern PUBLIC_PATH =
      Pattern.compile("(?:/(?:api|health\\w?|index\\.\\w+|ping|ready\\w?|status)?)*");

  private final String checkName;
  private final List<String> words;

  /** The words in lower case, without directories and without the suffixes of units. */
  private final List<String> names;

  private TrackedCommand(String checkName, String command) {
    this.checkName = ConfigText.lowerCase(checkName);
    this.words = WORD.matcher(command).results().map(it -> it.group()).toList();
    this.names =
        words.stream()
            .map(it -> ConfigText.lowerCase(it.substring(it.lastIndexOf('/') + 1)))
            .map(it -> it.replaceFirst("\\.(service|pid)$", ""))
            .toList();
  }

  /** Empty for a check that runs no command and counts no process, or that is negated. */
  static Optional<TrackedCommand> of(Tracked line) {
    String command =
        switch (line.probe()) {
          case Probe.Script script -> script.command();
          case Probe.Program program -> "pidof " + program.name();
          case Probe.Interface _, Probe.File _, Probe.Replica _ -> "";
        };
    return Optional.of(new TrackedCommand(line.name().text(), command))
        .filter(it -> !it.words.isEmpty() && !it.words.contains("!"));
  }

  /** Whether it tests that service on this host. */
  boolean tests(ServiceTraits service) {
    return (testsProcess() && !Collections.disjoint(names, service.names()))
        || (!Collections.disjoint(names, service.clients()) && !namesRemoteHost())
        || (speaksProtocolOf(service) && localEndpoint().isPresent())
        || isScriptNamedAfter(service);
  }

  private boolean testsProcess() {
    return !Collections.disjoint(names, PROCESS_TESTS) && !isNetworkClient();
  }

  private boolean isNetworkClient() {
    return names.stream().anyMatch(NETWORK_CLIENTS::contains)
        || ServiceTraits.isClient(names.getFirst())
        || words.stream().anyMatch(it -> it.startsWith("/dev/tcp/"));
  }

  private boolean namesRemoteHost() {
    for (int i = 0; i < words.size(); i++) {
      Matcher option = HOST_OPTION.matcher(words.get(i));
      if (option.matches()) {
        boolean separate = option.group(1).isEmpty() && i + 1 < words.size();
        String host = separate ? words.get(i + 1) : option.group(1);
        return !host.startsWith("/") && !LOCAL_HOST.matcher(host).matches();
      }
    }
    return words.stream().anyMatch(it -> it.contains("://")) && localEndpoint().isEmpty();
  }

  /** Whether it is a client of that service, or connects to one of its ports, on any host. */
  boolean speaksProtocolOf(ServiceTraits service) {
    return !Collections.disjoint(names, service.clients())
        || (isNetworkClient() && service.ports().contains(port()));
  }

  private String port() {
    Optional<String> inEndpoint =
        endpoints().stream()
            .flatMap(it -> Optional.ofNullable(it.group("port")).stream())
            .findFirst();
    boolean http = isHttpClient() || names.contains("check_http");
    // Programs such as nc take the port as their last argument.
    return inEndpoint.orElse(http && !words.contains("-p") ? "80" : words.getLast());
  }

  private boolean isHttpClient() {
    return names.contains("curl") || names.contains("wget");
  }

  private List<Matcher> endpoints() {
    return words.stream().map(ENDPOINT::matcher).filter(Matcher::matches).toList();
  }

  private Optional<Matcher> localEndpoint() {
    return endpoints().stream()
        .filter(it -> LOCAL_HOST.matcher(it.group("host")).matches())
        .findFirst();
  }

  /** As in {@code check_nginx.sh}, {@code check_service nginx} or {@code chk_nginx check.sh}. */
  private boolean isScriptNamedAfter(ServiceTraits service) {
    int script = INTERPRETERS.contains(names.getFirst()) && names.size() > 1 ? 1 : 0;
    List<String> subject = withoutCheckWords(names.get(script));
    if (subject.isEmpty()) {
      // The program test(1) has such a name too, but its arguments are files.
      boolean named = words.stream().skip(script + 1L).anyMatch(service.names()::contains);
      return named
          || (names.size() == script + 1 && isNameOf(service, withoutCheckWords(checkName)));
    }
    // The service's own program, as in "nginx -t", also works while it is stopped.
    return isNameOf(service, subject) && !service.names().contains(names.get(script));
  }

  private static List<String> withoutCheckWords(String name) {
    List<String> parts = new ArrayList<>(List.of(name.split("[._-]", -1)));
    parts.removeAll(CHECK_WORDS);
    return parts;
  }

  private static boolean isNameOf(ServiceTraits service, List<String> parts) {
    return service.names().contains(String.join("-", parts));
  }

  boolean connectsTo(String address) {
    return isNetworkClient()
        && (words.stream().anyMatch(it -> it.endsWith("=" + address))
            || endpoints().stream()
                .map(it -> it.group("host"))
                .anyMatch(it -> it.equals(address) || it.equals("[" + address + "]")));
  }

  /** The option with which a monitor makes the same test; empty if {@code status} does. */
  String monitorOption() {
    if (testsProcess()) {
      return "";
    }
    if (isHttpClient()) {
      return " url="
          + localEndpoint()
              .or(this::firstUrl)
              .map(TrackedCommand::localUrl)
              .orElse("http://localhost/");
    }
    List<String> shown = words.stream().skip(1).takeWhile(PUBLIC_WORD.asMatchPredicate()).toList();
    List<String> command = new ArrayList<>(List.of(words.getFirst()));
    command.addAll(shown);
    if (command.size() < words.size()) {
      command.add("...");
    }
    return " command=\"" + String.join(" ", command) + "\"";
  }

  private Optional<Matcher> firstUrl() {
    return endpoints().stream().filter(it -> it.group("scheme") != null).findFirst();
  }

  private static String localUrl(Matcher endpoint) {
    String path = Optional.ofNullable(endpoint.group("path")).orElse("/");
    return Optional.ofNullable(endpoint.group("scheme")).orElse("http://")
        + "localhost"
        + Optional.ofNullable(endpoint.group("port")).map(it -> ":" + it).orElse("")
        + (PUBLIC_PATH.matcher(path).matches() ? path : "/<path>");
  }
}
