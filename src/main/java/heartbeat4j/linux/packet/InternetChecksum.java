package heartbeat4j.linux.packet;

/** Computes the Internet checksum (RFC 1071) of IP and ICMP. */
final class InternetChecksum {
  private InternetChecksum() {}

  static short of(byte[]... parts) {
    long sum = 0;
    for (byte[] part : parts) {
      // All parts but the last have an even length; a trailing byte is the high half.
      for (int i = 0; i < part.length; i++) {
        sum += (part[i] & 0xffL) << (i % 2 == 0 ? Byte.SIZE : 0);
      }
    }
    while (sum >> Short.SIZE != 0) {
      sum = (sum & 0xffff) + (sum >> Short.SIZE);
    }
    return (short) ~sum;
  }
}
