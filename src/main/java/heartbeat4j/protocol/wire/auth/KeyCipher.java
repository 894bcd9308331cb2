package heartbeat4j.protocol.wire.auth;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * AES-256-GCM under a key that is derived from a secret of authkeys. The nonce is an HMAC of the
 * plain text, so it repeats only with the whole text, and needs neither state nor random numbers.
 *
 * <pre>
 * KEY-NUMBER (1 byte)  NONCE (12)  CIPHER TEXT  TAG (16)
 * </pre>
 */
final class KeyCipher {
  private static final int NONCE_BYTES = 12;
  private static final int HEADER_BYTES = 1 + NONCE_BYTES;
  private static final int TAG_BYTES = 16;

  private final int number;
  private final SecretKeySpec cipherKey;
  private final Signer nonces;

  KeyCipher(Key key) {
    number = key.number();
    cipherKey = new SecretKeySpec(derive(key, "heartbeat4j cipher key"), "AES");
    nonces = Signer.of(Method.SHA256, derive(key, "heartbeat4j nonce key"));
  }

  /** No signature reveals the result, because no packet consists of such a text. */
  private static byte[] derive(Key key, String purpose) {
    return hmac(key.signerWithMethod(Method.SHA256), purpose.getBytes(StandardCharsets.US_ASCII));
  }

  private static byte[] hmac(Signer signer, byte[] text) {
    return HexFormat.of().parseHex(signer.computeToken(text));
  }

  byte[] encrypt(byte[] text) {
    byte[] nonce = Arrays.copyOf(hmac(nonces, text), NONCE_BYTES);
    return ByteBuffer.allocate(HEADER_BYTES + text.length + TAG_BYTES)
        .put((byte) number)
        .put(nonce)
        .put(run(Cipher.ENCRYPT_MODE, nonce, text).orElseThrow())
        .array();
  }

  /** Empty if the bytes are not a result of {@link #encrypt} with this secret. */
  Optional<byte[]> decrypt(byte[] bytes) {
    return bytes.length < HEADER_BYTES + TAG_BYTES
        ? Optional.empty()
        : run(
            Cipher.DECRYPT_MODE,
            Arrays.copyOfRange(bytes, 1, HEADER_BYTES),
            Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length));
  }

  private Optional<byte[]> run(int mode, byte[] nonce, byte[] input) {
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(mode, cipherKey, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
      return Optional.of(cipher.doFinal(input));
    } catch (BadPaddingException _) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JVM lacks AES-GCM", e);
    }
  }
}
