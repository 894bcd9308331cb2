package heartbeat4j.protocol.wire.auth;

import java.util.HexFormat;
import org.bouncycastle.crypto.ExtendedDigest;
import org.bouncycastle.crypto.digests.MD5Digest;
import org.bouncycastle.crypto.digests.SHA1Digest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.digests.SHA512Digest;
import org.bouncycastle.crypto.macs.HMac;
import org.bouncycastle.crypto.params.KeyParameter;

/** HMAC of RFC 2104. One keyed instance serves all packets, so the key is hashed only once. */
final class HmacSigner implements Signer {
  private static final HexFormat HEX = HexFormat.of();

  private final HMac mac;

  private HmacSigner(HMac mac) {
    this.mac = mac;
  }

  static HmacSigner of(Method method, byte[] secret) {
    HMac mac = new HMac(newDigest(method));
    mac.init(new KeyParameter(secret));
    return new HmacSigner(mac);
  }

  /** Synchronized because {@link HMac} is stateful and a key may be shared between threads. */
  @Override
  public synchronized String computeToken(byte[] bytes) {
    byte[] result = new byte[mac.getMacSize()];
    mac.update(bytes, 0, bytes.length);
    mac.doFinal(result, 0);
    return HEX.formatHex(result);
  }

  private static ExtendedDigest newDigest(Method method) {
    return switch (method) {
      case MD5 -> new MD5Digest();
      case SHA1 -> new SHA1Digest();
      case SHA256 -> new SHA256Digest();
      case SHA512 -> new SHA512Digest();
      case CRC -> throw new IllegalStateException("crc is not a digest");
    };
  }
}
