package heartbeat4j.protocol.wire.auth;

import java.util.Locale;
import java.util.Optional;

/** The signature methods of authkeys. */
public enum Method {
  /** Has no secret: detects corruption but does not authenticate. */
  CRC(8),
  MD5(32),
  SHA1(40),
  /** A heartbeat4j extension: Heartbeat 3 rejects an authkeys file that names it. */
  SHA256(64),
  /** A heartbeat4j extension, like {@link #SHA256}. */
  SHA512(128);

  private final int tokenLengthMax;

  Method(int tokenLengthMax) {
    this.tokenLengthMax = tokenLengthMax;
  }

  public static Optional<Method> parse(String word) {
    for (Method method : values()) {
      if (method.word().equals(word)) {
        return Optional.of(method);
      }
    }
    return Optional.empty();
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** True when authkeys must give a key for it; false when it must not. */
  public boolean needsSecret() {
    return this != CRC;
  }

  /** A longer token is rejected without computing the signature. */
  int tokenLengthMax() {
    return tokenLengthMax;
  }
}
