package heartbeat4j.config;

import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.hacf.ConfigDraft;
import heartbeat4j.config.hacf.CrossChecks;
import heartbeat4j.config.hacf.HaCfParser;
import heartbeat4j.config.hacf.HealthTargets;
import heartbeat4j.config.hacf.MetricsDirectiveParser;
import heartbeat4j.config.hacf.SerialChecks;
import heartbeat4j.config.haresources.HaResourcesParser;
import heartbeat4j.config.haresources.StorageChecks;
import heartbeat4j.config.host.OrderingCycles;
import heartbeat4j.config.host.SafeFiles;
import heartbeat4j.config.model.AuthKeys;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.Hazard;
import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.model.HostFacts.Entry;
import heartbeat4j.config.model.ReplicatedDatabase;
import heartbeat4j.config.secrets.ConfigFormat;
import heartbeat4j.config.secrets.MessageMasker;
import heartbeat4j.config.secrets.PublicWords;
import heartbeat4j.config.syntax.PlainText;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.policy.ResourceTimeout;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupLabels;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * The contents of ha.cf, authkeys and haresources, with one character for each byte. A missing file
 * is empty.
 */
public record ConfigFiles(
    Optional<String> haCf, Optional<String> authkeys, Optional<String> haresources) {
  public static final String HA_CF = "ha.cf";
  public static final String AUTHKEYS = "authkeys";
  public static final String HARESOURCES = "haresources";

  /** Larger files are refused: they are not configuration. */
  public static final int BYTES_MAX = 1 << 20;

  private static final int READABLE_BY_OTHERS = 0044;
  private static final int WRITABLE_BY_OTHERS = 0022;
  private static final int PERMISSIONS = 07777;

  /** Decodes file contents to the representation that {@link ConfigFiles} expects. */
  public static String decode(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /** Validates all three files in one pass and reports all their problems. */
  public ConfigResult check(HostFacts hostFacts) {
    Problems problems = new Problems(newMasker());
    ConfigDraft draft =
        new ConfigDraft(HA_CF, hostFacts, problems, localNodeName(hostFacts, problems));
    validateAndNormalize(problems, HA_CF, haCf).ifPresent(text -> HaCfParser.parse(draft, text));
    if (normalized(haCf).isPresent()) {
      CrossChecks.run(draft);
    }
    haCf.ifPresent(_ -> checkPermissions(problems, hostFacts, HA_CF));
    haresources.ifPresent(_ -> checkPermissions(problems, hostFacts, HARESOURCES));
    new OrderingCycles(hostFacts).warnings().forEach(it -> problems.at(HA_CF, 0).warn("%s", it));
    Optional<AuthKeys> keys = parseKeys(problems, hostFacts);
    List<Group> groups =
        validateAndNormalize(problems, HARESOURCES, haresources)
            .map(text -> HaResourcesParser.parse(HARESOURCES, text, draft))
            .orElse(List.of());
    checkGroupCount(draft, groups.size(), problems.at(HARESOURCES, 0));
    GroupLabels labels = GroupLabels.NONE;
    HealthConfig health = HealthConfig.NONE;
    List<ResourceTimeout> timeouts = List.of();
    List<ReplicatedDatabase> databases = List.of();
    // Names in ha.cf cannot be resolved against an invalid haresources.
    if (!problems.hasErrors(HARESOURCES)) {
      labels = draft.groupNames.resolve(groups);
      HealthTargets targets = new HealthTargets(draft, groups, labels);
      health = draft.replication.withRequiredChecks(targets.buildHealthConfig());
      timeouts = draft.replication.withDefaultLimits(draft.timeouts.resolve(targets));
      draft.exclusive.resolve(targets, groups, hostFacts);
      StorageChecks.run(draft, groups);
      databases = draft.replication.resolve(targets, health.monitors());
      MetricsDirectiveParser.validate(draft, groups);
    }
    normalized(haCf).ifPresent(text -> AmbiguousLines.check(problems, HA_CF, text));
    normalized(haresources).ifPresent(text -> AmbiguousLines.check(problems, HARESOURCES, text));
    normalized(authkeys).ifPresent(text -> AmbiguousLines.checkAuthkeys(problems, AUTHKEYS, text));
    if (problems.hasErrors() || keys.isEmpty()) {
      return new ConfigResult.Rejected(problems.toSortedList());
    }
    Configuration configuration =
        ConfigurationFactory.of(draft, keys.get(), groups, labels, health, timeouts, databases);
    SerialChecks.run(draft, configuration);
    return new ConfigResult.Accepted(
        configuration,
        problems.toSortedList(),
        draft.addressFaults.stream().map(it -> it.masked(problems.mask())).toList(),
        draft.hazards);
  }

  /** Leaves out authkeys, whose parser never quotes it. */
  private MessageMasker newMasker() {
    String directives = normalized(haCf).orElse("");
    String groups = normalized(haresources).orElse("");
    return new MessageMasker(() -> PublicWords.of(directives, groups))
        .addFile(HA_CF, ConfigFormat.HA_CF, directives)
        .addFile(HARESOURCES, ConfigFormat.HARESOURCES, groups);
  }

  private static Optional<String> normalized(Optional<String> text) {
    return text.filter(it -> it.length() <= BYTES_MAX)
        .map(PlainText::normalize)
        .filter(it -> PlainText.findRefusal(it).isEmpty());
  }

  /** A heartbeat carries a limited number of groups; further groups get no votes. */
  private static void checkGroupCount(ConfigDraft draft, int groups, Problems.Place file) {
    if (groups <= OwnershipReport.ENTRIES_MAX) {
      return;
    }
    if (draft.nodes.size() > 2) {
      String text =
          "%d groups exceed the voting limit of %d, and the rest never start; combine resources"
              + " into fewer lines";
      draft.hazards.add(
          Hazard.report(
              file,
              text.formatted(groups, OwnershipReport.ENTRIES_MAX),
              policy -> policy.nodes().size() > 2 && policy.groups().size() >= groups));
    } else if (draft.scalars.isSetTo(Directive.GROUPS_MOVE, "alone")) {
      file.error(
          "%d groups, but at most %d can move alone; combine resources into fewer"
              + " lines, or set \"groups_move together\" in ha.cf",
          groups, OwnershipReport.ENTRIES_MAX);
    }
  }

  private static NodeName localNodeName(HostFacts hostFacts, Problems problems) {
    String name = ConfigText.lowerCase(hostFacts.nodeName());
    if (NodeName.isValid(name)) {
      return new NodeName(name);
    }
    problems
        .at(HA_CF, 0)
        .error("this host's name %s is not a valid node name", ConfigText.quoted(name));
    return new NodeName("localhost");
  }

  private static Optional<String> validateAndNormalize(
      Problems problems, String file, Optional<String> text) {
    if (text.isEmpty()) {
      problems
          .at(file, 0)
          .error("the file is missing or cannot be read; %s", describePurpose(file));
    } else if (text.get().length() > BYTES_MAX) {
      problems.at(file, 0).error("the file is larger than %d bytes", BYTES_MAX);
      return Optional.empty();
    } else if (!PlainText.normalize(text.get()).equals(text.get())) {
      problems
          .at(file, 0)
          .note(
              "the file has a byte order mark, UTF-16 encoding or CR line ends;"
                  + " heartbeat4j accepts that, but Heartbeat 3 does not");
    }
    text.map(PlainText::normalize)
        .flatMap(PlainText::findRefusal)
        .ifPresent(it -> problems.at(file, 1).error("%s", it));
    return normalized(text);
  }

  /** Checks the permissions of ha.cf or haresources, which name programs that root runs. */
  private static void checkPermissions(Problems problems, HostFacts host, String file) {
    SafeFiles.warnIfUnsafe(host, problems.at(file, 0), host.configDirectory() + "/" + file, false);
  }

  private static String describePurpose(String file) {
    return switch (file) {
      case AUTHKEYS -> "it holds the packet signing keys and must be owned by root with mode 600";
      case HARESOURCES -> "it lists the resources; an empty file means none";
      default -> "it lists the nodes and the links between them";
    };
  }

  private Optional<AuthKeys> parseKeys(Problems problems, HostFacts hostFacts) {
    Optional<String> text = validateAndNormalize(problems, AUTHKEYS, authkeys);
    if (text.isPresent()) {
      hostFacts
          .authkeysEntry()
          .ifPresent(file -> checkPermissions(problems.at(AUTHKEYS, 0), hostFacts, file));
    }
    return text.flatMap(t -> AuthKeysParser.parse(AUTHKEYS, t, problems));
  }

  /** Anyone who can read or replace the keys controls the cluster. */
  private static void checkPermissions(Place place, HostFacts host, Entry file) {
    int mode = file.mode() & PERMISSIONS;
    boolean readable = (mode & READABLE_BY_OTHERS) != 0;
    if (readable || (mode & WRITABLE_BY_OTHERS) != 0) {
      place.error(
          "other users can %s the file (mode %o); run \"chmod 600 authkeys\"",
          readable ? "read" : "write", mode);
    }
    boolean ownedByDaemonUser =
        host.user(host.daemonUser()).filter(u -> u.id() == file.userId()).isPresent();
    if (file.userId() != 0 && !ownedByDaemonUser) {
      place.error(
          "the file is owned by user %s, who can read and change the keys; run \"chown"
              + " root authkeys\"",
          ConfigText.printable(file.owner()));
    }
  }

  /** Omits the contents, which include keys. */
  @Override
  public String toString() {
    return "ConfigFiles[" + HA_CF + ", " + AUTHKEYS + ", " + HARESOURCES + "]";
  }
}
