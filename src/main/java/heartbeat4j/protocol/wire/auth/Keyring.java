package heartbeat4j.protocol.wire.auth;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The keys of authkeys: signs with one, verifies with each. Immutable; a changed file makes a new
 * ring.
 */
public final class Keyring {
  private final Key signingKey;
  private final Key[] keys = new Key[Key.NUMBER_MAX + 1];

  /**
   * For each key number, a signer that combines that key's method with the secret of the signing
   * key, as Heartbeat 3 does. The entry is null for the signing key itself, for an undefined key,
   * and if either method takes no secret.
   */
  private final Signer[] mixedSigners = new Signer[Key.NUMBER_MAX + 1];

  /** Created at their first use, because most clusters encrypt nothing. */
  private final Map<Integer, KeyCipher> ciphers = new ConcurrentHashMap<>();

  private Keyring(int signingNumber, List<Key> all) {
    for (Key key : all) {
      keys[key.number()] = key;
    }
    if (!hasKey(signingNumber)) {
      throw new IllegalStateException("the signing key " + signingNumber + " is not defined");
    }
    signingKey = keys[signingNumber];
    for (Key key : keys) {
      if (key != null && needsMixedSigner(key)) {
        mixedSigners[key.number()] = signingKey.signerWithMethod(key.method());
      }
    }
  }

  /**
   * A key ring.
   *
   * @param signing the number of authkeys' auth line; must be among the keys
   * @param keys of two keys with one number the later counts, as in authkeys
   */
  public static Keyring of(int signing, List<Key> keys) {
    return new Keyring(signing, keys);
  }

  /** Never mixes in an empty secret, which would let anyone sign under a keyed method. */
  private boolean needsMixedSigner(Key key) {
    return key.number() != signingKey.number()
        && signingKey.method().needsSecret()
        && key.method().needsSecret();
  }

  private boolean hasKey(int number) {
    return number >= 0 && number < keys.length && keys[number] != null;
  }

  /** Returns a packet's signature: the signing key's number, a space and the token. */
  public String sign(byte[] bytes) {
    return signingKey.number() + " " + signingKey.signer().computeToken(bytes);
  }

  /**
   * Verifies with the key that the packet names. In netstring packets Heartbeat 3 combines that
   * key's method with the secret of its own signing key, so this mix is accepted too.
   */
  public Verdict verify(int keyNumber, String token, byte[] bytes, Form form) {
    if (!hasKey(keyNumber)) {
      return new Verdict.Invalid(
          "signed with key "
              + keyNumber
              + ", which authkeys does not define here; give all nodes the same"
              + " authkeys");
    }
    Key key = keys[keyNumber];
    if (token.length() > key.method().tokenLengthMax()) {
      return new Verdict.Invalid("the signature is too long for " + key.method().word());
    }
    boolean valid =
        equalsInConstantTime(key.signer().computeToken(bytes), token)
            || (form == Form.NETSTRING
                && mixedSigners[keyNumber] != null
                && equalsInConstantTime(mixedSigners[keyNumber].computeToken(bytes), token));
    return valid
        ? new Verdict.Valid(keyNumber, key.method())
        : new Verdict.Invalid(
            "the signature does not match key "
                + keyNumber
                + " ("
                + key.method().word()
                + "); give all nodes the same authkeys");
  }

  /** Compares in constant time. */
  private static boolean equalsInConstantTime(String expected, String given) {
    return MessageDigest.isEqual(
        expected.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
  }

  /** Encrypts with the signing key; empty if that has no secret. */
  public Optional<byte[]> encrypt(byte[] text) {
    return cipherOf(signingKey.number()).map(it -> it.encrypt(text));
  }

  /** Decrypts with the key that the first byte names; empty if that key is not the sender's. */
  public Optional<byte[]> decrypt(byte[] bytes) {
    return cipherOf(bytes.length == 0 ? -1 : bytes[0]).flatMap(it -> it.decrypt(bytes));
  }

  private Optional<KeyCipher> cipherOf(int number) {
    return hasKey(number) && keys[number].method().needsSecret()
        ? Optional.of(ciphers.computeIfAbsent(number, it -> new KeyCipher(keys[it])))
        : Optional.empty();
  }

  public int signingNumber() {
    return signingKey.number();
  }

  /** In ascending order of key number. */
  public List<Key> keys() {
    List<Key> defined = new ArrayList<>();
    for (Key key : keys) {
      if (key != null) {
        defined.add(key);
      }
    }
    return List.copyOf(defined);
  }

  @Override
  public String toString() {
    return "auth " + signingKey.number() + " of " + keys();
  }
}
