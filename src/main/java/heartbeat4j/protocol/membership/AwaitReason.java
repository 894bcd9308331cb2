package heartbeat4j.protocol.membership;

import heartbeat4j.protocol.model.NodeName;

/** Why a peer that has sent no heartbeat is not declared dead after initdead. */
public enum AwaitReason {
  OTHER_KEY(
      "%1$s has sent only packets that fail authentication, so it may run groups and may have"
          + " removed this node; if it is off, run \"ha fence-confirm %1$s\""),
  LINKS_UNRESOLVED(
      "no heartbeat can be sent to %1$s, because the host names in ha.cf do not resolve; repair"
          + " that or, if it is off, run \"ha fence-confirm %1$s\""),
  WAIT_FOR_ALL(
      "%1$s has sent no heartbeat, and wait_for_all is on; start it or, if it is off, run"
          + " \"ha fence-confirm %1$s\"");

  private final String text;

  AwaitReason(String text) {
    this.text = text;
  }

  /** The cause and the remedy, without a full stop. */
  public String describe(NodeName peer) {
    return text.formatted(peer);
  }
}
