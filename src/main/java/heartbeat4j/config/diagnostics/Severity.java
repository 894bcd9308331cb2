package heartbeat4j.config.diagnostics;

import java.util.Locale;

/** The severity of a {@link Problem}. */
public enum Severity {
  /** The configuration cannot be used. */
  ERROR,
  /** The configuration is usable, but probably does not do what was intended. */
  WARNING,
  /** Information only. */
  NOTE;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
