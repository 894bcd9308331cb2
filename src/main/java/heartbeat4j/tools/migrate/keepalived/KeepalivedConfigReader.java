package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.tools.migrate.keepalived.TrackedItem.Kind;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.Statement;
import heartbeat4j.tools.migrate.syntax.StatementValues;
import heartbeat4j.tools.migrate.syntax.Word;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the keepalived.conf of one host. */
public final class KeepalivedConfigReader {
  private final KeepalivedConfig host;
  private final Remarks remarks;
  private final StatementValues values;
  private final CommandReader commands;

  private KeepalivedConfigReader(KeepalivedConfig host, Problems problems, Remarks remarks) {
    this.host = host;
    this.remarks = remarks;
    this.values = new StatementValues(problems, remarks);
    this.commands = new CommandReader(host.globals, values, remarks);
  }

  /**
   * Returns the settings with which keepalived runs.
   *
   * @param accounts the users and groups of this machine
   */
  public static KeepalivedConfig read(
      String node,
      String file,
      List<Statement> statements,
      Accounts accounts,
      Problems problems,
      Remarks remarks) {
    KeepalivedConfig host = new KeepalivedConfig(node, file, statements, new GlobalDefs(accounts));
    KeepalivedConfigReader reader = new KeepalivedConfigReader(host, problems, remarks);
    // global_defs supplies the instances' defaults, wherever it is in the file.
    statements.stream()
        .filter(s -> s.keyword().equals("global_defs"))
        .forEach(reader::readGlobalDefs);
    statements.forEach(reader::readTopLevel);
    EffectiveSettings.apply(host, problems, remarks);
    return host;
  }

  private void readGlobalDefs(Statement block) {
    block.children().forEach(this::readGlobalSetting);
    if (host.globals.smtpAlertVrrp.isPresent()) {
      block.children().stream()
          .filter(line -> line.keyword().equals("smtp_alert"))
          .forEach(line ->
              remarks.note(line, "smtp_alert: smtp_alert_vrrp overrides it for VRRP instances"));
    }
    remarks.reportOverridden(block.children(), "");
  }

  private void readGlobalSetting(Statement line) {
    GlobalDefs globals = host.globals;
    switch (line.keyword()) {
      case "notification_email" -> {
        line.listEntries().forEach(word -> globals.mailTo.add(word.text()));
        globals.mailPlace = Optional.of(line.place());
      }
      case "notification_email_from" ->
          remarks.reportOmitted(
              line.place(), "notification_email_from: this host's mail program sets the sender");
      case "smtp_alert" ->
          values.parseFlag(line).ifPresent(on -> globals.smtpAlert = Optional.of(on));
      case "smtp_server" -> {
        globals.hasSmtpServer = true;
        remarks.reportUnhandled(line);
      }
      case "smtp_alert_checker" -> readSmtpAlertChecker(line);
      case "smtp_alert_vrrp" ->
          values.parseFlag(line).ifPresent(on -> globals.smtpAlertVrrp = Optional.of(on));
      case "script_user" -> readScriptUser(line);
      case "enable_script_security" -> {
        globals.securityPlace = Optional.of(line.place());
        remarks.reportUnhandled(line);
      }
      case "vrrp_strict" -> {
        globals.strict = true;
        remarks.reportUnhandled(line);
      }
      case "default_interface" ->
          values.firstOrIgnore(line).ifPresent(name -> globals.device = name);
      case "vrrp_version" -> values.parseNumber(line, 2, 3).ifPresent(n -> globals.version = n);
      case "vrrp_down_timer_adverts" ->
          values.parseNumber(line, 1, 100).ifPresent(n -> globals.downAdverts = n);
      default -> remarks.reportUnhandled(line);
    }
  }

  private void readScriptUser(Statement line) {
    if (values.firstOrIgnore(line).isEmpty()) {
      return;
    }
    if (commands.hasKnownGroup(line, "every command that names no user")) {
      host.globals.user = commands.userOf(line, CommandReader.accountOf(line));
    } else {
      host.globals.hasInvalidUser = true;
    }
  }

  private void readSmtpAlertChecker(Statement line) {
    values.parseFlag(line).ifPresent(on -> host.globals.smtpAlertChecker = Optional.of(on));
    remarks.note(
        line.place(),
        "%s: now decides whether ldirectord.cf has an emailalert",
        line.textWithoutBlock());
  }

  private void readTopLevel(Statement block) {
    switch (block.keyword()) {
      case "global_defs" -> {}
      case "vrrp_script" -> readTrackedItem(block, Kind.SCRIPT);
      case "vrrp_track_process" -> readTrackedItem(block, Kind.PROCESS);
      case "track_file", "vrrp_track_file" -> readTrackedItem(block, Kind.FILE);
      case "vrrp_instance" -> host.instances.add(readInstance(block));
      case "vrrp_sync_group" -> host.syncGroups.add(readInstance(block));
      case "virtual_server" -> host.virtualServers.add(block);
      case "virtual_server_group" ->
          readNewName(block, host.serverGroups)
              .ifPresent(name -> host.serverGroups.put(name, block));
      default -> remarks.reportUnhandled(block);
    }
  }

  /** A reference always finds the first block of a name. */
  private Optional<String> readNewName(Statement block, Map<String, ?> defined) {
    Optional<String> name = values.requireFirst(block, "a name").map(Word::text);
    if (name.filter(defined::containsKey).isPresent()) {
      remarks.reportIgnored(block, "an earlier one has the same name");
      return Optional.empty();
    }
    return name;
  }

  private void readTrackedItem(Statement block, Kind kind) {
    TrackedItemReader reader = new TrackedItemReader(kind, commands, values, remarks);
    readNewName(block, host.definitionsOf(kind))
        .flatMap(name -> reader.read(block, name))
        .ifPresent(item -> {
          host.definitionsOf(kind).put(item.name(), item);
          if (reader.isDisabled()) {
            host.disabled.add(item.title());
          }
        });
  }

  private VrrpInstance readInstance(Statement block) {
    String name = block.values().getFirst().text();
    VrrpInstance instance = new VrrpInstance(block.place(), name, host.globals);
    new VrrpInstanceReader(host, instance, values, remarks).read(block);
    return instance;
  }
}
