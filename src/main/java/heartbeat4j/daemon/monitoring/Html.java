package heartbeat4j.daemon.monitoring;

import heartbeat4j.protocol.model.resource.Resource;

/** Builds HTML from constant markup and escaped values. */
final class Html {
  /** A longer value is truncated, which bounds the size of the page. */
  static final int VALUE_CHARS_MAX = 1000;

  private final StringBuilder out = new StringBuilder();

  /** Appends the markup, with each {@code {}} replaced by the next value as text. */
  void add(String markup, Object... values) {
    int from = 0;
    for (Object value : values) {
      int at = markup.indexOf("{}", from);
      out.append(markup, from, at);
      appendEscaped(Resource.shortenDatabases(value.toString()));
      from = at + 2;
    }
    out.append(markup, from, markup.length());
  }

  private void appendEscaped(String text) {
    for (int i = 0; i < Math.min(text.length(), VALUE_CHARS_MAX); i++) {
      char next = text.charAt(i);
      if ("&<>\"'".indexOf(next) >= 0) {
        out.append("&#").append((int) next).append(';');
      } else {
        out.append(next);
      }
    }
    if (text.length() > VALUE_CHARS_MAX) {
      out.append("&hellip;");
    }
  }

  /** Appends a state; the style sheet adds a symbol and a colour. */
  void addState(Tone tone, String text) {
    add("<span class='state {}'>{}</span>", tone.styleClass(), text);
  }

  /** Says how many items were left out, if any, and which command lists them. */
  void addOmittedNote(int total, int shownMax, String command) {
    if (total > shownMax) {
      add("<p class=note>{} more; run <code>{}</code></p>", total - shownMax, command);
    }
  }

  /** Opens a table and its body. */
  void beginTable(String... headings) {
    add("<table><thead><tr>");
    for (String heading : headings) {
      add("<th scope=col>{}", heading);
    }
    add("<tbody>");
  }

  @Override
  public String toString() {
    return out.toString();
  }
}
