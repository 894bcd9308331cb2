package heartbeat4j.daemon.control.clientapi;

/** A signed-on client program: its name and the messages that it subscribes to. */
final class ClientProgram {
  /** Bits of the filter, as Heartbeat's clients know them. */
  static final int EVENTS = 0x01;

  static final int UNCHANGED = 0x02;
  static final int REQUESTS = 0x10;
  static final int EVERYTHING = 0x3f;

  private final ClientChannel channel;
  private final int generation;
  private String id = "";
  private boolean named;
  private boolean queryOnly;
  private boolean signedOn;
  private int filter = EVENTS;
  private int signal;

  ClientProgram(ClientChannel channel, int generation) {
    this.channel = channel;
    this.generation = generation;
  }

  ClientChannel channel() {
    return channel;
  }

  long pid() {
    return channel.credentials().pid();
  }

  /** The connection's sequence number since the daemon started. */
  int generation() {
    return generation;
  }

  void setIdentity(String clientId, boolean hasName, boolean isQueryOnly) {
    id = clientId;
    named = hasName;
    queryOnly = isQueryOnly;
  }

  String id() {
    return id;
  }

  /** Whether it has a name and may send messages; anonymous clients are identified by pid. */
  boolean isNamed() {
    return named;
  }

  void markSignedOn() {
    signedOn = true;
    channel.cancelSignOnTimeout();
  }

  boolean isSignedOn() {
    return signedOn;
  }

  boolean isSubscribedTo(int kind) {
    return signedOn && !queryOnly && (filter & kind) != 0;
  }

  /** Whether it may subscribe to more than the default events. */
  boolean maySubscribeToAllMessages() {
    return channel.credentials().uid() == 0 && !queryOnly;
  }

  void setFilter(int bits) {
    filter = bits;
  }

  int filter() {
    return filter;
  }

  int signal() {
    return signal;
  }

  void setSignal(int number) {
    signal = number;
  }

  @Override
  public String toString() {
    return "client [%s] pid %d".formatted(named ? id : "casual", pid());
  }
}
