package heartbeat4j.protocol.model.resource;

/** The operation that a resource script is called with, as its last argument. */
public enum Verb {
  START("start"),
  STOP("stop"),
  STATUS("status");

  private final String word;

  Verb(String word) {
    this.word = word;
  }

  public String word() {
    return word;
  }
}
