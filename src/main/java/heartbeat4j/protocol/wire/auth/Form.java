package heartbeat4j.protocol.wire.auth;

/** The encoding of a packet; Heartbeat 3 selects the key differently for each. */
public enum Form {
  NETSTRING,
  CLASSIC
}
