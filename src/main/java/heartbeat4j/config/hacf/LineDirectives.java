package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.host.SafeFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Configuration.ApiPermission;
import heartbeat4j.config.model.Configuration.Client;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.Hazard;
import heartbeat4j.config.model.HostFacts.FileKind;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Parses the directives that take the whole line as their arguments. */
final class LineDirectives {
  private static final int CLIENT_NAME_MAX = 31;
  private static final int USER_MAX = 63;

  private final ConfigDraft draft;
  private final LineMedia media;
  private final DampingAndTiebreakerParser damping;
  private final FenceDirectiveParser fence;
  private final HealthDirectiveParser health;

  LineDirectives(ConfigDraft draft) {
    this.draft = draft;
    this.media = new LineMedia(draft);
    this.damping = new DampingAndTiebreakerParser(draft);
    this.fence = new FenceDirectiveParser(draft);
    this.health = new HealthDirectiveParser(draft);
  }

  void parseDirective(Place place, Directive directive, String rest) {
    switch (directive) {
      case RESPAWN, FAILFAST -> parseRespawnOrFailfast(place, directive, rest);
      case APIAUTH -> parseApiauth(place, ConfigText.splitWords(rest));
      case FLAP_DAMPING -> damping.parseFlapDamping(place, ConfigText.splitWords(rest));
      case TIEBREAKER -> damping.parseTiebreaker(place, ConfigText.splitWords(rest));
      case STONITH, STONITH_HOST, FENCE_COMMAND, FENCE_AGENT ->
          fence.parseDirective(place, directive, rest);
      case UCAST, MCAST, UCAST6, MCAST6, PING_GROUP ->
          media.parseDirective(place, directive, ConfigText.splitWords(rest));
      case MONITOR, TRACK_SCRIPT, TRACK_INTERFACE, TRACK_PROCESS, TRACK_FILE ->
          health.parseDirective(place, directive, rest);
      case NOTIFY, NOTIFY_MASTER, NOTIFY_BACKUP, NOTIFY_FAULT, NOTIFY_STOP ->
          health.parseDirective(place, directive, rest);
      case GROUP_NAME -> draft.groupNames.parseLine(place, ConfigText.splitWords(rest));
      case REPLICATION -> draft.replication.parseLine(place, rest);
      case EXCLUSIVE -> draft.exclusive.parseLine(place, ConfigText.splitWords(rest));
      case RESOURCE_TIMEOUT -> draft.timeouts.parseLine(place, rest);
      case PREEMPT_DELAY ->
          new FailbackDirectiveParser(draft).parsePreemptDelay(place, ConfigText.splitWords(rest));
      default -> throw new IllegalStateException("directive " + directive + " has no rule");
    }
  }

  private void parseRespawnOrFailfast(Place place, Directive directive, String rest) {
    String user = ConfigText.firstWord(rest);
    String command =
        ConfigText.withoutLeadingWhitespace(rest.substring(user.length())).stripTrailing();
    String path = ConfigText.firstWord(command);
    if (user.isEmpty() || path.isEmpty()) {
      place.error(
          "%s needs a user and a command; write \"%s USER /full/path\"", directive, directive);
    } else if (user.length() > USER_MAX || user.matches("[0-9]+")) {
      // Heartbeat does not accept numeric IDs here.
      place.error("%s: there is no user %s on this host", directive, ConfigText.quoted(user));
    } else if (!path.startsWith("/")) {
      place.error("%s: command %s is not a full path", directive, ConfigText.quoted(path));
    } else {
      Client client = new Client(user, command, directive == Directive.FAILFAST);
      if (!draft.hostFacts.userExists(user)) {
        reportUnknownAccount(place, directive, "user", user);
      }
      // ipfail is built in, so its path need not exist.
      if (client.isIpfail() || validateProgram(place, directive, path)) {
        if (user.equals("root") && !client.isIpfail()) {
          SafeFiles.warnIfUnsafe(draft.hostFacts, place, path, true);
        }
        draft.clients.add(client);
      }
    }
  }

  /** The account may come from a directory server that is down while this host boots. */
  private void reportUnknownAccount(Place place, Directive directive, String kind, String name) {
    String text = "%s: there is no %s %s on this host";
    draft.hazards.add(
        Hazard.report(place, text.formatted(directive, kind, ConfigText.quoted(name)), _ -> false));
  }

  private boolean validateProgram(Place place, Directive directive, String path) {
    FileKind kind = draft.hostFacts.fileKind(path);
    if (kind == FileKind.EXECUTABLE || kind == FileKind.DIRECTORY) {
      return true;
    }
    String defect = kind == FileKind.MISSING ? "does not exist" : "is not executable";
    place.error("%s: command %s %s", directive, ConfigText.quoted(path), defect);
    return false;
  }

  private void parseApiauth(Place place, List<String> arguments) {
    String client = arguments.isEmpty() ? "" : arguments.getFirst();
    Map<String, List<String>> lists = new HashMap<>();
    if (client.isEmpty() || arguments.size() == 1) {
      place.error("apiauth needs \"CLIENT uid=NAME,NAME\" or \"CLIENT gid=NAME,NAME\"");
    } else if (client.length() > CLIENT_NAME_MAX) {
      place.error("apiauth: the client name is longer than %d characters", CLIENT_NAME_MAX);
    } else if (draft.apiauth.containsKey(client)) {
      place.error("apiauth: duplicate line for client %s", ConfigText.quoted(client));
    } else if (arguments.stream()
        .skip(1)
        .allMatch(argument -> parseUidOrGidList(place, argument, lists))) {
      draft.apiauth.put(
          client,
          new ApiPermission(
              lists.getOrDefault("uid", List.of()), lists.getOrDefault("gid", List.of())));
    }
  }

  private boolean parseUidOrGidList(Place place, String argument, Map<String, List<String>> lists) {
    String kind = argument.startsWith("uid=") ? "uid" : argument.startsWith("gid=") ? "gid" : "";
    if (kind.isEmpty()) {
      place.error(
          "apiauth: %s is not uid=NAME,NAME or gid=NAME,NAME; lists must not contain spaces",
          ConfigText.quoted(argument));
      return false;
    }
    String list = argument.substring(kind.length() + 1);
    List<String> names = Arrays.stream(list.split(",")).filter(n -> !n.isEmpty()).toList();
    if (lists.put(kind, names) != null) {
      place.error("apiauth: %s occurs twice on the line", kind);
      return false;
    }
    Predicate<String> exists =
        kind.equals("uid") ? draft.hostFacts::userExists : draft.hostFacts::groupExists;
    String account = kind.equals("uid") ? "user" : "group";
    names.stream()
        .filter(n -> !n.matches("[0-9]+") && !exists.test(n))
        .findFirst()
        .ifPresent(name -> reportUnknownAccount(place, Directive.APIAUTH, account, name));
    if (names.isEmpty()) {
      place.warn("apiauth: %s= without a name allows nobody", kind);
    }
    return true;
  }
}
