package heartbeat4j.tools.migrate;

import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.protocol.model.ShellWords;
import heartbeat4j.tools.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.tools.migrate.keepalived.NotifyCommand;
import heartbeat4j.tools.migrate.keepalived.TrackReference;
import heartbeat4j.tools.migrate.keepalived.TrackedItem;
import heartbeat4j.tools.migrate.keepalived.VrrpInstance;
import heartbeat4j.tools.migrate.syntax.Remarks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes the notify directives of ha.cf. */
final class NotifyDirectiveWriter {
  private static final String MAIL = "/etc/ha.d/resource.d/MailTo";

  /** keepalived sets no time limit, and this is the longest that ha.cf allows. */
  static final String TIMEOUT = "timeout=1h";

  private static final List<String> ROLES = List.of("master", "backup", "fault", "stop");

  private final KeepalivedConfig host;
  private final List<ImportedGroup> importedGroups;
  private final Remarks remarks;
  private final List<OutputLine> lines = new ArrayList<>();

  private NotifyDirectiveWriter(
      KeepalivedConfig host, List<ImportedGroup> importedGroups, Remarks remarks) {
    this.host = host;
    this.importedGroups = importedGroups;
    this.remarks = remarks;
  }

  static List<OutputLine> of(
      KeepalivedConfig host, List<ImportedGroup> importedGroups, Remarks remarks) {
    NotifyDirectiveWriter notify = new NotifyDirectiveWriter(host, importedGroups, remarks);
    importedGroups.forEach(notify::addGroupCommands);
    return notify.lines;
  }

  private void addGroupCommands(ImportedGroup importedGroup) {
    Optional<VrrpInstance> sync = ImportedGroups.syncGroupOn(importedGroup.members(), host);
    sync.ifPresent(group -> addInstanceCommands(importedGroup, group, true));
    importedGroup.members().stream()
        .flatMap(member -> host.sameInstanceAs(member).stream())
        .forEach(instance -> addInstanceCommands(importedGroup, instance, false));
    sync.ifPresent(this::reportMasterAtStartup);
    addMailCommands(importedGroup, sync);
    reportFaultAtStartup(ImportedGroups.instancesOn(importedGroup.members(), host));
  }

  /** A sync group of address owners can start as MASTER, which keepalived does not notify. */
  private void reportMasterAtStartup(VrrpInstance group) {
    if (!group.members.stream().allMatch(VrrpInstance::isOwner)) {
      return;
    }
    for (NotifyCommand command : group.notifications) {
      if (command.isGeneric() || command.keyword().equals("notify_master")) {
        remarks.reportDifferent(
            command.place(),
            "%s: the command now always runs for MASTER at startup, which keepalived"
                + " can omit for a sync group with priority 255",
            command.keyword());
      }
    }
  }

  /** If a script fails from the start, keepalived notifies only the members that track it. */
  private void reportFaultAtStartup(List<VrrpInstance> members) {
    Set<String> all =
        members.stream().flatMap(it -> requiredScripts(it).stream()).collect(Collectors.toSet());
    members.stream()
        .filter(member -> requiredScripts(member).size() < all.size())
        .flatMap(member -> member.notifications.stream())
        .filter(it -> it.isGeneric() || it.keyword().equals("notify_fault"))
        .forEach(it ->
            remarks.reportDifferent(
                it.place(),
                "%s: the command now also runs for FAULT at startup if"
                    + " a script of another instance in the sync group"
                    + " fails",
                it.keyword()));
  }

  private static List<String> requiredScripts(VrrpInstance instance) {
    return instance.checks.values().stream()
        .filter(it -> it.kind() == TrackedItem.Kind.SCRIPT && it.weight() == 0)
        .filter(TrackReference::isImportable)
        .map(TrackReference::title)
        .toList();
  }

  private void addInstanceCommands(
      ImportedGroup importedGroup, VrrpInstance instance, boolean group) {
    // keepalived runs the generic notify command last.
    instance.notifications.stream()
        .sorted(Comparator.comparing(NotifyCommand::isGeneric))
        .forEach(notifyCommand -> addCommand(importedGroup, instance, group, notifyCommand));
  }

  /** keepalived appends four arguments to a generic notify command. */
  private void addCommand(
      ImportedGroup importedGroup,
      VrrpInstance instance,
      boolean isSyncGroup,
      NotifyCommand notifyCommand) {
    String options = " " + TIMEOUT + notifyCommand.user().map(u -> " user=" + u).orElse("");
    if (!notifyCommand.isGeneric()) {
      addLine(
          notifyCommand.place(),
          importedGroup,
          notifyCommand.keyword(),
          options + " " + notifyCommand.command());
      return;
    }
    String kind = isSyncGroup ? "GROUP" : "INSTANCE";
    int priority = isSyncGroup ? 0 : instance.basePriority();
    for (String role : ROLES) {
      String state = role.toUpperCase(Locale.ROOT);
      String arguments =
          "%s %s %s %d".formatted(kind, ShellWords.quoteArgument(instance.name), state, priority);
      String command = notifyCommand.command() + " " + arguments;
      addLine(notifyCommand.place(), importedGroup, "notify_" + role, options + " " + command);
    }
    if (instance.checks.values().stream().anyMatch(check -> check.weight() != 0)) {
      remarks.reportDifferent(
          notifyCommand.place(),
          "notify: the last argument, the priority, is always the"
              + " configured one; check that the command does not expect it to"
              + " change");
    }
  }

  private void addLine(
      SourcePosition place, ImportedGroup importedGroup, String directive, String rest) {
    String text =
        directive
            + HealthDirectiveWriter.groupsOption(List.of(importedGroup), importedGroups)
            + rest;
    lines.add(new OutputLine(place, text));
  }

  private void addMailCommands(ImportedGroup importedGroup, Optional<VrrpInstance> sync) {
    Optional<VrrpInstance> hostInstance = host.sameInstanceAs(importedGroup.firstInstance());
    boolean wanted =
        sync.flatMap(group -> group.smtpAlert)
            .or(() -> hostInstance.flatMap(instance -> instance.smtpAlert))
            .or(() -> host.globals.smtpAlertVrrp)
            .or(() -> host.globals.smtpAlert)
            .orElse(false);
    if (host.globals.mailTo.isEmpty()) {
      return;
    }
    SourcePosition place = host.globals.mailPlace.orElseThrow();
    if (!wanted || !host.globals.hasSmtpServer) {
      remarks.note(
          place,
          "notification_email: no mail is sent about %s, as in keepalived without %s",
          importedGroup.keepalivedName(),
          wanted ? "smtp_server" : "smtp_alert");
      return;
    }
    String recipients = ShellWords.quoteArgument(String.join(",", host.globals.mailTo));
    String title = ShellWords.quoteArgument(importedGroup.keepalivedName());
    addLine(
        place,
        importedGroup,
        "notify_master",
        " " + MAIL + " " + recipients + " " + title + " start");
    for (String role : ROLES.subList(1, ROLES.size())) {
      addLine(
          place,
          importedGroup,
          "notify_" + role,
          " " + MAIL + " " + recipients + " " + title + " stop");
    }
    remarks.reportDifferent(
        place,
        "notification_email: notify commands now run MailTo, which sends mail when a node"
            + " acquires or releases a group");
  }
}
