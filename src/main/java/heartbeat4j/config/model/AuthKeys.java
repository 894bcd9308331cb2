package heartbeat4j.config.model;

import static heartbeat4j.protocol.model.Invariants.check;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The keys of authkeys. All are accepted on incoming packets, and one signs outgoing packets.
 * {@code toString} never shows a secret.
 *
 * @param signingKeyNumber number of the key that signs
 * @param keys by ascending number
 */
public record AuthKeys(int signingKeyNumber, List<Key> keys) {
  public static final int NUMBER_MAX = 15;

  public AuthKeys {
    keys = List.copyOf(keys);
    check(
        keys.stream().anyMatch(key -> key.number() == signingKeyNumber),
        "no key %d",
        signingKeyNumber);
  }

  /** How packets are signed. */
  public enum Method {
    /** A checksum, no protection. */
    CRC,
    MD5,
    SHA1,
    /** A heartbeat4j extension. */
    SHA256,
    /** A heartbeat4j extension. */
    SHA512;

    public String keyword() {
      return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<Method> named(String word) {
      for (Method method : values()) {
        if (method.keyword().equals(word)) {
          return Optional.of(method);
        }
      }
      return Optional.empty();
    }
  }

  /**
   * A line of authkeys.
   *
   * @param text the secret, one character for each byte; empty for {@link Method#CRC}
   */
  public record Key(int number, Method method, String text) {
    public Key {
      check(number >= 0 && number <= NUMBER_MAX, "key number %d", number);
      check(text.isEmpty() == (method == Method.CRC), "key %d: wrong length", number);
    }

    public byte[] bytes() {
      return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    @Override
    public String toString() {
      return "Key[" + number + " " + method.keyword() + "]";
    }
  }

  public Key signingKey() {
    return keys.stream().filter(key -> key.number() == signingKeyNumber).findFirst().orElseThrow();
  }

  /** Whether two nodes with these keys accept each other's heartbeats. */
  public boolean isCompatibleWith(AuthKeys other) {
    return keys.contains(other.signingKey()) && other.keys.contains(signingKey());
  }
}
