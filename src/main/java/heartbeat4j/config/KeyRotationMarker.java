package heartbeat4j.config;

import heartbeat4j.config.model.AuthKeys;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The comment with which authkeys names the new key until the last step of {@code ha key rotate}.
 * It tells an unfinished rotation from a file that is meant to have several keys.
 */
public final class KeyRotationMarker {
  public static final String PREFIX = "# ha key rotate is changing to key ";

  private static final Pattern LINE = Pattern.compile("(?m)^" + PREFIX + "(\\d\\d?)$");

  private KeyRotationMarker() {}

  /** The new key, if the text of authkeys marks one of its keys. */
  public static Optional<AuthKeys.Key> findKey(String text, AuthKeys keys) {
    return LINE.matcher(text)
        .results()
        .map(it -> Integer.parseInt(it.group(1)))
        .flatMap(number -> keys.keys().stream().filter(it -> it.number() == number))
        .findFirst();
  }
}
