package heartbeat4j.config.hacf;

import heartbeat4j.config.model.ApplicationCheck;
import heartbeat4j.protocol.model.policy.Monitor;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

/**
 * Parses the options {@code url}, {@code command} and {@code user} of a monitor. No message quotes
 * the URL or the arguments, because the daemon logs it.
 */
final class ApplicationCheckParser {
  static final String URL = "url";
  static final String COMMAND = "command";
  static final String USER = "user";

  private static final int PORT_MAX = 65_535;
  private static final String EXAMPLE = "as in url=http://localhost:8080/health";

  private ApplicationCheckParser() {}

  /** Reports options that contradict each other. */
  static Monitor.Method parseMethod(DirectiveOptions options) {
    if (options.has(URL) && options.has(COMMAND)) {
      options.error("url= and command= cannot be combined; remove one, or test both in a script");
    } else if (options.has(USER) && !options.has(COMMAND) && options.isValid()) {
      options.error("user= applies only to command=; remove it");
    }
    if (options.has(URL)) {
      return Monitor.Method.URL;
    }
    return options.has(COMMAND) ? Monitor.Method.COMMAND : Monitor.Method.STATUS;
  }

  /** Empty if the line has no URL or command, or after an error. */
  static Optional<ApplicationCheck> parse(ConfigDraft draft, DirectiveOptions options) {
    if (options.has(URL)) {
      return parseUrl(options);
    }
    if (!options.has(COMMAND)) {
      return Optional.empty();
    }
    String text = options.valueOrDefault(COMMAND, "");
    if (text.matches("([\"'])\\s*\\1")) {
      options.error("command= is empty; write a command, as in command=\"pg_isready -q\"");
      return Optional.empty();
    }
    String user = options.valueOrDefault(USER, "root");
    return CommandValidator.parseValue(draft, options, text, user)
        .map(it -> new ApplicationCheck.Command(it.text(), it.program(), it.arguments(), user));
  }

  private static Optional<ApplicationCheck> parseUrl(DirectiveOptions options) {
    String text = options.valueOrDefault(URL, "");
    if (!text.startsWith("http://") && !text.startsWith("https://")) {
      options.error(
          "url= must begin with http:// or https://, %s; for other protocols, use command=",
          EXAMPLE);
      return Optional.empty();
    }
    try {
      URI uri = new URI(text);
      if (uri.getHost() != null && uri.getPort() != 0 && uri.getPort() <= PORT_MAX) {
        ApplicationCheck.Url url = new ApplicationCheck.Url(uri);
        warnOfAmbiguity(options, url);
        return Optional.of(url);
      }
      reportInvalidHost(options, uri);
    } catch (URISyntaxException e) {
      options.error(
          "url= is malformed at character %d; write it %s, and percent-encode special"
              + " characters, such as %%20 for a space",
          e.getIndex() + 1, EXAMPLE);
    }
    return Optional.empty();
  }

  private static void warnOfAmbiguity(DirectiveOptions options, ApplicationCheck.Url url) {
    if (url.mayHaveSplitPassword()) {
      options.warn(
          "url= has an @ after a / or ?, so the text before that is read as host and port; in a"
              + " password, write / as %%2F and ? as %%3F; elsewhere, write @ as %%40");
    }
    String text = url.uri().toString();
    if (Arrays.stream(text.split("[,;]")).skip(1).anyMatch(options::isOption)) {
      options.warn(
          "an option after a comma or semicolon is read as part of the URL; separate it with a"
              + " space");
    }
  }

  private static void reportInvalidHost(DirectiveOptions options, URI uri) {
    String authority = Objects.requireNonNullElse(uri.getRawAuthority(), "");
    boolean splitPassword = !authority.contains("@") && uri.toString().contains("@");
    if (!splitPassword && authority.substring(authority.lastIndexOf('@') + 1).contains("_")) {
      options.error(
          "url= cannot have an underscore in its host name; use the IP address, or"
              + " command=\"curl -fsS URL\"");
    } else {
      options.error(
          "url= has no valid host and port; write them %s; in a password, write @ as %%40, / as"
              + " %%2F and ? as %%3F",
          EXAMPLE);
    }
  }
}
