package heartbeat4j.daemon;

import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.resource.GroupLabels;
import java.util.Optional;

/** Translates between the labels that an operator uses and the group names that the core knows. */
record LabelTranslator(GroupLabels labels) {
  /** The request with the group's name in place of a label. */
  ControlRequest resolve(ControlRequest request) {
    return switch (request) {
      case ControlRequest.Move it ->
          new ControlRequest.Move(
              groupOf(it.group()), it.node(), it.seconds(), it.reason(), it.forced());
      case ControlRequest.Clear it -> new ControlRequest.Clear(groupOf(it.group()));
      case ControlRequest.Administer it when !targetsNode(it) ->
          new ControlRequest.Administer(
              it.kind(), it.on(), it.seconds(), it.user(), groupOf(it.target()));
      default -> request;
    };
  }

  /** A request cannot hold a name with a control character; the core then refuses the label. */
  private String groupOf(String typed) {
    String group = labels.resolve(typed);
    return ControlRequest.isSingleArgument(group) ? group : typed;
  }

  private static boolean targetsNode(ControlRequest.Administer request) {
    return AdminSetting.Kind.parse(request.kind()).equals(Optional.of(AdminSetting.Kind.STANDBY));
  }

  /**
   * The answer to a command, with labels. The answer to a query is data, and must stay as it is.
   */
  ControlAnswer label(ControlAnswer answer) {
    return switch (answer) {
      case ControlAnswer.Ok it ->
          new ControlAnswer.Ok(it.lines().stream().map(labels::applyTo).toList());
      case ControlAnswer.Refused it ->
          new ControlAnswer.Refused(labels.applyTo(it.reason()), it.temporary());
      case ControlAnswer.Failed it -> new ControlAnswer.Failed(labels.applyTo(it.reason()));
    };
  }
}
