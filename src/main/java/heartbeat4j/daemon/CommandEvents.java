package heartbeat4j.daemon;

import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.history.EventKind;
import heartbeat4j.daemon.history.HistoryEvent;
import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupFinder;
import java.util.List;
import java.util.Optional;

/** Describes control requests as history events, in the terms of the commands that send them. */
final class CommandEvents {
  private CommandEvents() {}

  /** Empty for a request that changes nothing. */
  static Optional<HistoryEvent> of(ControlRequest request, List<Group> groups) {
    boolean dryRun = request instanceof ControlRequest.Fence fence && fence.dryRun();
    return request.isReadOnly() || dryRun
        ? Optional.empty()
        : Optional.of(toHistoryEvent(request, groups));
  }

  private static HistoryEvent toHistoryEvent(ControlRequest request, List<Group> groups) {
    return switch (request) {
      case ControlRequest.Standby _, ControlRequest.Takeover _ ->
          commandEvent("hb_" + request.toLine());
      case ControlRequest.Move it ->
          commandEvent(it.forced() ? "ha move --force" : "ha move")
              .withGroup(resolveGroupName(groups, it.group()))
              .withPeer(NodeName.of(it.node()).text())
              .withDetail((it.reason() + expirySuffix(it.seconds())).strip());
      case ControlRequest.Clear(String group) ->
          commandEvent("ha clear").withGroup(resolveGroupName(groups, group));
      case ControlRequest.Fence it ->
          commandEvent("ha fence").withPeer(NodeName.of(it.node()).text());
      case ControlRequest.ConfirmFence(String node) ->
          commandEvent("ha fence-confirm").withPeer(NodeName.of(node).text());
      case ControlRequest.Administer it ->
          adminSettingEvent(it, groups).withDetail(expirySuffix(it.seconds()).strip());
      case ControlRequest.Weigh it ->
          commandEvent(
                  it.weight() == ControlRequest.Weigh.CONFIGURED
                      ? "ha director: configured weight for " + it.server()
                      : "ha director: weight %d for %s".formatted(it.weight(), it.server()))
              .withDetail(expirySuffix(it.seconds()).strip());
      case ControlRequest.CopyDatabase(String database) ->
          commandEvent("ha replica copy").withGroup(resolveGroupName(groups, database));
      case ControlRequest.AcceptLoss(String database, _) ->
          commandEvent("ha replica accept-loss").withGroup(resolveGroupName(groups, database));
      case ControlRequest.AcceptMembers _ -> commandEvent("ha accept-members");
      case ControlRequest.Restart _ -> commandEvent("ha restart");
      // Several commands send the others, such as stop and reload.
      default -> commandEvent(request.toLine());
    };
  }

  private static HistoryEvent adminSettingEvent(ControlRequest.Administer it, List<Group> groups) {
    String group = it.target().isEmpty() ? "" : resolveGroupName(groups, it.target());
    return switch (AdminSetting.Kind.parse(it.kind()).orElseThrow()) {
      case STANDBY ->
          commandEvent(it.on() ? "ha standby" : "ha online")
              .withPeer(NodeName.isValid(it.target()) ? NodeName.of(it.target()).text() : "");
      case DISABLED -> commandEvent(it.on() ? "ha disable" : "ha enable").withGroup(group);
      case MAINTENANCE ->
          commandEvent(it.on() ? "ha maintenance on" : "ha maintenance off").withGroup(group);
    };
  }

  private static HistoryEvent commandEvent(String text) {
    return HistoryEvent.of(EventKind.COMMAND).withSubject(text);
  }

  private static String resolveGroupName(List<Group> groups, String typed) {
    List<Group> found = GroupFinder.findMatches(groups, typed);
    return found.size() == 1 ? found.getFirst().name().text() : typed;
  }

  private static String expirySuffix(long seconds) {
    return seconds == 0 ? "" : " (for " + seconds + " s)";
  }
}
