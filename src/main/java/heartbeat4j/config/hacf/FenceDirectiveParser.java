package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.host.SafeProgram;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.FenceMethod;
import heartbeat4j.config.model.FenceMethod.Command;
import heartbeat4j.config.model.FenceMethod.Stonith;
import heartbeat4j.config.model.HostFacts.FileKind;
import heartbeat4j.config.syntax.ValueParser;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Parses the directives that configure a fence device. */
final class FenceDirectiveParser {
  private static final int HOST_MAX = 99;

  /** The program of cluster-glue that drives the devices. */
  private static final String STONITH = "/usr/sbin/stonith";

  private static final String PLUGINS = "/usr/lib/stonith/plugins/";
  private static final String EXTERNAL = "external/";

  /** The device types of cluster-glue; external/X and rhcs/X name a script. */
  private static final List<String> STONITH_TYPES =
      List.of(
          "apcmaster",
          "apcmastersnmp",
          "apcsmart",
          "baytech",
          "bladehpi",
          "cyclades",
          "drac3",
          "ibmhmc",
          "ipmilan",
          "meatware",
          "null",
          "nw_rpc100s",
          "rcd_serial",
          "rps10",
          "ssh",
          "suicide",
          "wti_mpc",
          "wti_nps");

  private static final String TIMEOUT = "timeout=";

  private final ConfigDraft draft;

  FenceDirectiveParser(ConfigDraft draft) {
    this.draft = draft;
  }

  void parseDirective(Place place, Directive directive, String rest) {
    switch (directive) {
      case STONITH -> parseStonith(place, ConfigText.splitWords(rest));
      case STONITH_HOST -> parseStonithHost(place, rest);
      case FENCE_COMMAND, FENCE_AGENT ->
          parseFenceCommandOrAgent(place, directive, ConfigText.splitWords(rest));
      default -> throw new IllegalStateException("directive " + directive + " has no rule");
    }
  }

  private void parseStonith(Place place, List<String> arguments) {
    if (arguments.isEmpty()) {
      place.error("stonith needs \"TYPE FILE\"");
    } else if (arguments.size() < 2) {
      place.error("stonith %s needs the file with its parameters", arguments.getFirst());
    } else if (validateStonithType(place, arguments.getFirst())) {
      FileKind kind = draft.hostFacts.fileKind(arguments.get(1));
      if (kind == FileKind.MISSING || kind == FileKind.DIRECTORY) {
        place.error("stonith: there is no file %s", ConfigText.quoted(arguments.get(1)));
        return;
      }
      setFenceMethod(place, new Stonith(arguments.get(0), Optional.of(arguments.get(1)), ""));
    }
  }

  /** Lines for other hosts are not validated, because all nodes share the file. */
  private void parseStonithHost(Place place, String rest) {
    List<String> arguments = ConfigText.splitWords(rest);
    if (arguments.isEmpty()) {
      place.error("stonith_host needs \"HOST TYPE PARAMETERS\"; HOST may be *");
      return;
    }
    String host = arguments.getFirst();
    draft.stonithHosts.add(ConfigText.lowerCase(host));
    if (host.length() > HOST_MAX) {
      place.error("stonith_host: the host name is longer than %d characters", HOST_MAX);
    } else if (!host.equals("*") && !ConfigText.lowerCase(host).equals(draft.self.text())) {
      return;
    } else if (arguments.size() < 3) {
      place.error("stonith_host %s needs a type and its parameters", ConfigText.quoted(host));
    } else if (validateStonithType(place, arguments.get(1))) {
      String type = arguments.get(1);
      String afterHost = ConfigText.withoutLeadingWhitespace(rest.substring(host.length()));
      String parameters = afterHost.substring(type.length()).strip();
      setFenceMethod(place, new Stonith(type, Optional.empty(), parameters));
    }
  }

  private boolean validateStonithType(Place place, String type) {
    boolean known =
        STONITH_TYPES.contains(type) || type.matches("(external|rhcs)/[A-Za-z0-9_.\\-]+");
    if (!known) {
      place.error(
          "there is no stonith type %s%s",
          ConfigText.quoted(type), ConfigText.didYouMean(type, STONITH_TYPES));
    } else if (draft.hostFacts.fileKind(STONITH) != FileKind.EXECUTABLE) {
      place.error("stonith: there is no %s on this host; install cluster-glue", STONITH);
      return false;
    } else if (type.startsWith(EXTERNAL) && !mayPluginExist(type)) {
      place.error("stonith: there is no plugin %s", ConfigText.quoted(PLUGINS + type));
      return false;
    }
    return known;
  }

  /** If the plugin directory is elsewhere, the device's status check finds a missing plugin. */
  private boolean mayPluginExist(String type) {
    return draft.hostFacts.fileKind(PLUGINS) != FileKind.DIRECTORY
        || draft.hostFacts.fileKind(PLUGINS + type) == FileKind.EXECUTABLE;
  }

  private void setFenceMethod(Place place, FenceMethod method) {
    if (draft.fence.isPresent()) {
      place.warn("only one fence device is used, and this line replaces an earlier one");
    }
    draft.fence = Optional.of(method);
  }

  private void parseFenceCommandOrAgent(Place place, Directive directive, List<String> arguments) {
    boolean hasTimeout = !arguments.isEmpty() && arguments.getFirst().startsWith(TIMEOUT);
    List<String> rest = hasTimeout ? arguments.subList(1, arguments.size()) : arguments;
    Optional<Duration> timeout =
        hasTimeout
            ? parseTimeout(place, directive, arguments.getFirst())
            : Optional.of(Command.LIMIT_DEFAULT);
    if (directive == Directive.FENCE_AGENT) {
      draft.fenceAgents.parseLine(place, timeout.orElse(Command.LIMIT_DEFAULT), rest);
    } else if (rest.size() != 1) {
      place.error("fence_command needs \"[timeout=60s] PATH\"; it is called with the node");
    } else if (timeout.isPresent() && validateProgram(draft, place, directive, rest.getFirst())) {
      setFenceMethod(place, new Command(rest.getFirst(), timeout.get()));
    }
  }

  private static Optional<Duration> parseTimeout(
      Place place, Directive directive, String argument) {
    Optional<Duration> timeout =
        ValueParser.parseDuration(argument.substring(TIMEOUT.length()))
            .filter(Duration::isPositive)
            .filter(time -> time.compareTo(Command.LIMIT_MAX) <= 0);
    if (timeout.isEmpty()) {
      place.error("%s %s: write a time of at most an hour", directive, ConfigText.quoted(argument));
    }
    return timeout;
  }

  /** Checks the program's permissions: anyone who can modify it can fence every node. */
  static boolean validateProgram(ConfigDraft draft, Place place, Directive directive, String path) {
    if (!path.startsWith("/")) {
      place.error("%s %s is not a full path", directive, ConfigText.quoted(path));
      return false;
    }
    SafeProgram.Verdict verdict = SafeProgram.check(draft.hostFacts, "root", path, true);
    verdict.errors().forEach(error -> place.error("%s: %s", directive, error));
    verdict.warnings().forEach(warning -> place.warn("%s: %s", directive, warning));
    return verdict.errors().isEmpty();
  }
}
