package heartbeat4j.tools.migrate.syntax;

import heartbeat4j.config.diagnostics.SourcePosition;

/** One word of a configuration file, with a record of whether the import used it. */
public final class Word {
  private final String text;

  private final SourcePosition place;
  private boolean used;
  private boolean reported;

  /**
   * Creates an unused word.
   *
   * @param text without its quotation marks
   */
  Word(String text, SourcePosition place) {
    this.text = text;

    this.place = place;
  }

  public String text() {
    return text;
  }

  public SourcePosition place() {
    return place;
  }

  /** Marks the word as used. */
  Word markUsed() {
    used = true;
    return this;
  }

  /** Marks the word as covered by a remark about it or its block. */
  void markReported() {
    reported = true;
  }

  boolean isUsed() {
    return used;
  }

  boolean isReported() {
    return reported;
  }

  @Override
  public String toString() {
    return place + " " + text;
  }
}
