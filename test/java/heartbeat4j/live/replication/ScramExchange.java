package heartbeat4j.live.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** The client's messages of one SCRAM-SHA-256 login (RFC 5802); it does not verify the server. */
final class ScramExchange {
  private static final String NO_CHANNEL_BINDING = "n,,";
  private static final int KEY_BITS = 256;

  private final String password;

  /** PostgreSQL takes the user name from the startup message. */
  private final String greeting = "n=,r=" + UUID.randomUUID();

  ScramExchange(String password) {
    this.password = password;
  }

  String firstMessage() {
    return NO_CHANNEL_BINDING + greeting;
  }

  /** The challenge has the form {@code r=NONCE,s=SALT,i=ITERATIONS}. */
  String finalMessage(String challenge) {
    String[] fields = challenge.split(",", -1);
    byte[] salt = Base64.getDecoder().decode(fields[1].substring(2));
    int iterations = Integer.parseInt(fields[2].substring(2));
    String reply = "c=" + encode(NO_CHANNEL_BINDING.getBytes(UTF_8)) + "," + fields[0];
    String transcript = String.join(",", greeting, challenge, reply);
    try {
      return reply + ",p=" + encode(computeProof(salt, iterations, transcript));
    } catch (GeneralSecurityException e) {
      throw new AssertionError("the JVM lacks SHA-256", e);
    }
  }

  private byte[] computeProof(byte[] salt, int iterations, String transcript)
      throws GeneralSecurityException {
    byte[] saltedPassword =
        SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
            .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, KEY_BITS))
            .getEncoded();
    byte[] clientKey = sign(saltedPassword, "Client Key");
    byte[] proof = sign(MessageDigest.getInstance("SHA-256").digest(clientKey), transcript);
    for (int i = 0; i < proof.length; i++) {
      proof[i] ^= clientKey[i];
    }
    return proof;
  }

  private static byte[] sign(byte[] key, String text) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(key, "HmacSHA256"));
    return mac.doFinal(text.getBytes(UTF_8));
  }

  private static String encode(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
