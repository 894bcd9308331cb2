package heartbeat4j.tools.decode;

import heartbeat4j.protocol.wire.auth.Key;
import heartbeat4j.protocol.wire.auth.Method;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A key that an operator gives to check captured packets.
 *
 * @param number the key number; if absent, the key is tried for every number
 */
record CandidateKey(OptionalInt number, Method method, String secret) {
  private static final Pattern FORM = Pattern.compile("(?:(\\d{1,2}):)?([a-z0-9]+)(?::(.*))?");

  /** Validates {@code METHOD:KEY} or {@code N:METHOD:KEY}; the message never shows the key. */
  static Optional<String> validate(String text) {
    Matcher matcher = FORM.matcher(text);
    if (!matcher.matches()) {
      return Optional.of("expected METHOD:KEY or N:METHOD:KEY, such as 1:sha1:text");
    }
    Optional<Method> method = Method.parse(matcher.group(2));
    if (method.isEmpty()) {
      return Optional.of(
          "unknown method \"" + matcher.group(2) + "\"; expected crc, md5, sha1, sha256 or sha512");
    }
    String number = matcher.group(1);
    if (number != null && Integer.parseInt(number) > Key.NUMBER_MAX) {
      return Optional.of("key number " + number + " is above " + Key.NUMBER_MAX);
    }
    boolean empty = matcher.group(3) == null || matcher.group(3).isEmpty();
    if (method.get().needsSecret() == empty) {
      return Optional.of(
          method.get().word() + (empty ? " needs a key" : " takes no key; write crc"));
    }
    return Optional.empty();
  }

  /** Parses a key that has passed {@link #validate}. */
  static CandidateKey parse(String text) {
    Matcher matcher = FORM.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalStateException("invalid key");
    }
    String number = matcher.group(1);
    return new CandidateKey(
        number == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(number)),
        Method.parse(matcher.group(2)).orElseThrow(),
        matcher.group(3) == null ? "" : matcher.group(3));
  }

  boolean matchesNumber(int keyNumber) {
    return number.isEmpty() || number.getAsInt() == keyNumber;
  }

  Key toKey(int keyNumber) {
    return Key.of(keyNumber, method, secret);
  }

  @Override
  public String toString() {
    return method.word();
  }
}
